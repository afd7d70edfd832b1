"""Builds a system from manifests and nodes, and assumes the nodes that the user does not describe."""
