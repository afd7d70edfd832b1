"""Takes each node and each zone away, and places its pods on the others. This needs no groups and no search.

A placement shows one order of the scheduler. Only the bound of `room/` and a sum say something about all orders.

A shortage fails the run whoever owns the pods, unless `--workload` leaves them out. Accepting that of one workload does
not accept that of the others. Under a drain, it fails only if it blocks the drain or outlasts the uncordon.
"""
