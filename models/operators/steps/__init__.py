"""What can happen next in a world: the operator's calls, the user's steps, workloads and faults.

Each step is a pure function of the model and the world. A change must keep the number of worlds finite.
"""
