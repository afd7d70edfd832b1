"""The nodes of a cluster: those that are assumed, and those that a group gets."""
