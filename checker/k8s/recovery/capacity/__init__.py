"""Takes each node and each zone away, and places its pods on the others. This needs no groups and no search.

A placement shows one order of the scheduler. Only the bound of `room/` and a sum say something about all orders.
"""
