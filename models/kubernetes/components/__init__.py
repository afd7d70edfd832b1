"""The components of a cluster, one file each with its actions, and the functions that several of them share.

Stored traces name these actions and their arguments, so a name must not change.

Each docstring names the source in Kubernetes, and what the model leaves out. Every component is weakly fair for each
pod, node or Service, and acts before time passes. Its choices are not fair, so they may always be the worst ones.
"""
