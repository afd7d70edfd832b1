"""Everything that takes steps: the exhaustive engines, random walks, the simulator, and the replay of traces.

A change must keep this true: all of them take the same steps as the language, and no answer depends on the speed of the
machine. Only `cluster_simulator/` knows Kubernetes.
"""
