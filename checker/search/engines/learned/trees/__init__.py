"""Decision trees in arrays: they map the values that a whole function reads to its result.

Compiled code checks no index. So a change must give each value its room in a column before any row holds it.
"""
