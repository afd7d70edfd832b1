"""The output of commands: the first screen, details, progress and files.

A report decides nothing but the exit code, and that is 0 only if nothing is missing without being named. It never loses
a result because a file cannot be written.
"""
