"""Prepares a cluster for a search: `constants/` has what never changes, and `initial/` the states to begin in.

A change must keep this true: an initial state is left out only if an equivalent one stays, or the verdict says so.
"""
