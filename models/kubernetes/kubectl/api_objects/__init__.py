"""The API objects of a state, one file for each kind: the output of `kubectl get -o yaml`.

They contain only what the model knows. Names are those of the model; addresses and dates are invented.
So are uids, and `generation` is always 1. Events and ages come from the steps of the trace.
"""
