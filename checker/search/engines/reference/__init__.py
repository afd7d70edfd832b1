"""The reference engine: explicit-state breadth-first search. The other engines are compared with it.

It trades speed and memory for simplicity: it stores whole states and uses no reduction.
"""
