"""Reads the check files, arguments and live clusters that name what is to be checked."""
