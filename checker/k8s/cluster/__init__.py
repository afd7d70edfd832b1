"""Builds a system from manifests and nodes, and assumes the nodes that the user does not describe.

Whatever is assumed here has to reach the report as an assumption.
"""
