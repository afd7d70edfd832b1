"""The picture of a trace's steps: lanes with messages at the left, and a column for each field that matters.

It needs only the trace, so a stored one is drawn without its system. Whatever it leaves out, it counts.
"""
