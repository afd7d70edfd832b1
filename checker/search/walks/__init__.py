"""Random walks: they check properties, and their counterexamples are shrunk. Begin with `walk.py`."""
