"""Runs the functions of a specification: states as rows, views that record reads, and the checks for purity.

Users import nothing from here. A change must keep this true: a function means what it would mean on plain Python
objects, and its result depends only on the reads that were recorded.
"""
