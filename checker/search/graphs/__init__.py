"""State graphs: strongly connected components, fairness, and lassos that violate liveness."""
