"""Sends independent searches to a Ray cluster: see docs/adr/independent-searches.md.

The results must be those of one machine, and a task that fails there is repeated here. Only a child process loads Ray,
and nothing here starts a cluster.

One search is never divided among machines. The bound on time applies to the whole check, so the clocks of the machines
have to agree; the bound on memory applies to each task.
"""
