"""Reads a running cluster from a dump or `--live`, for the drill and for checks alike.

`reading.py` makes the record `Present`. A command may use only a part of that record, but it must not decide for itself
whether a pod is healthy, who owns the pod, or what its successor looks like.
"""
