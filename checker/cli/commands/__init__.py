"""The commands, each in a file with a function `run` that returns the exit code.

A command reads its arguments, calls the package that does the work, and prints. Only the chosen one is imported, and
those for systems of any kind load the Kubernetes model only for a cluster.
"""
