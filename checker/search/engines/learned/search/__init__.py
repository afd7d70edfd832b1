"""The breadth-first search of the learned engine, with its checkpoints and temporary files.

A change must keep the numbering of states the same with any number of threads, and after a checkpoint.
"""
