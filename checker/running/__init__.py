"""Runs one request, for the command line and pytest: its groups, its parts, and replays.

A request may be divided to save time, but the joined result must claim no more than its parts have shown.
"""
