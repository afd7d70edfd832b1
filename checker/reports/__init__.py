"""Takes a result and its subject, and makes the conclusion of a run, its screen and its files.

A report decides nothing but the exit code, and that is 0 only if nothing is missing without being named. It never loses
a result because a file cannot be written.
"""
