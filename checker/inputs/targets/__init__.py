"""Finds and builds the system that a user names, for the command line and pytest."""
