"""Named properties of a Kubernetes cluster, each with the source of the promise.

A property claims only what Kubernetes promises. Check files and baselines name it, so its name must not change.
"""
