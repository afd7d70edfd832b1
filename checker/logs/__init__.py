"""Decides whether some execution of a specification explains a log."""
