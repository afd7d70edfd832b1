"""The initial states of a check: an empty cluster, or one in which everything runs.

`deployed.py` finds every placement, and `groups.py` divides a cluster into independent parts. The other files mostly
save work: a state may be left out only if an equivalent one stays, or the verdict says so.
"""
