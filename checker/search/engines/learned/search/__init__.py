"""The breadth-first search of the learned engine, with its checkpoints and temporary files."""
