"""Prepares, checks and explores a request, for the command line and for tests.

A request is about recovery from events (`recovery/`), or about the properties of one system (`running/`).
`choice.py` decides which of the two answers it. Nothing below this package may make that choice.
"""
