"""Decides what a result means for a run: its answers, which of them are expected, and whether the run passes."""
