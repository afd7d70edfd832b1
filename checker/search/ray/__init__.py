"""Sends independent searches to a Ray cluster: see docs/adr/independent-searches.md.

The results must be those of one machine, and a task that fails there is repeated here. Only a child process loads Ray,
and nothing here starts a cluster.
"""
