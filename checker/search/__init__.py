"""Takes the steps of a compiled system, and returns what they reach, such as states, paths and counterexamples.

The engines, the random walks, the simulator and the replay of traces belong here. A change must keep this true: all of
them take the same steps as the language, and no answer depends on the speed of the machine. Only `outages/` knows
Kubernetes.
"""
