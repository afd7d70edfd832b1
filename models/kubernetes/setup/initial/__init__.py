"""The initial states of a check: an empty cluster, or one in which everything runs."""
