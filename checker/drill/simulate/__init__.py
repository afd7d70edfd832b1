"""Plays the events of a drill on a cluster."""
