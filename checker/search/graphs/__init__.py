"""State graphs: strongly connected components, fairness, and lassos that violate liveness.

They know states and labels only as numbers, so that any search can use them. A lasso must be fair, and a fair one must
never be missed: its absence is a proof. tests/differential/test_liveness_brute_force.py compares with all loops.
"""
