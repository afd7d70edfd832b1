"""Random runs of a system: they judge properties, and their counterexamples are shortened. Begin with `walk.py`."""
