"""Random walks: they check properties, and their counterexamples are shrunk. Begin with `walk.py`.

`native_walks` takes the same walks in machine code, so a new strategy for picking steps needs code in both.
"""
