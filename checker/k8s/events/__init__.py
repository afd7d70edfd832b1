"""The events that may happen to a cluster. All commands take them from `catalogue.py`."""
