"""Deploys and plays a whole cluster in the simulator, with indexes that make large clusters affordable.

The model asks these indexes through `state/indexes.py`. `scheduler_index.py` keeps the requests on each node, and shows
the other plugins only the pods that a selector may match. `proxy_representatives.py` runs one kube-proxy for all
connected nodes, and one for each node that is cut off; a Service with a `Local` policy has rules on all nodes.

An index only saves work: with it and without it, the model must take the same steps.
tests/differential/test_simulated_cluster.py compares both.
"""
