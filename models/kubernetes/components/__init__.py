"""The components of a cluster, one file each with its actions, and the functions that several of them share.

Stored traces name these actions and their arguments, so a name must not change.
"""
