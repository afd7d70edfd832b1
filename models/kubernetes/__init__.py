"""A Kubernetes cluster as a system: from manifests to components that act on a state.

It does what Kubernetes does, and each rule names its source. Components talk only through the objects in the API
server; the state also has what really happens on the machines. Guesses about a user's cluster belong in `checker/k8s/`.

`cluster.py` makes the complete system, and `check_scope.py` says which faults and user actions may happen, and how
often. `model.py` is a cluster apart from its faults and properties, which several searches share. `planting.py` applies
the changes of a test to the built-in actions. `recovery/`, `late_termination.py`, `one_way_needs.py` and `moments.py`
say when a reduction is sound for a cluster: see docs/explanation/reductions.md.
"""
