"""Finds the Services that each workload needs: declared, named by probes and init containers, or guessed.

`discovery.py` is the entry point. Every dependency keeps its origin and its evidence, so that a report can call a guess
a guess. A declaration of the user always wins over a guess.
"""
