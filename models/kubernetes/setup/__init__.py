"""Prepares manifests for a search: their workloads and pools, the `constants/`, and the `initial/` states.

A change must keep this true: an initial state is left out only if an equivalent one stays, or the verdict says so.
"""
