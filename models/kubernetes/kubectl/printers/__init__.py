"""Upstream's printers, which make rows of tables from API objects. `kinds.py` has the columns of every kind.

They read only JSON, not the state of a cluster, so that upstream's test tables can be run against them.
"""
