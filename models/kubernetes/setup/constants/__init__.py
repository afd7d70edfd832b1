"""Builds the scope of a cluster from manifests: everything that stays constant during a check.

`cluster_scope.py` is the entry point. All ids are fixed here, so the scope must have one for every object that a run
may create; a run that needs more makes the verdict UNDETERMINED.
"""
