"""A Kubernetes cluster as a system: from manifests to components that act on a state.

It does what Kubernetes does, and each rule names its source. Components talk only through the objects in the API
server. Guesses about a user's cluster belong in `checker/k8s/`.
"""
