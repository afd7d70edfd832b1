"""Builds the scope of a cluster from manifests: everything that stays constant during a check."""
