"""Proves or tests that the workloads of a cluster recover from a rollout, a drain or a fault, for `--event`.

An event becomes ordinary requests, so its counterexamples are ordinary traces. `plan.py` makes the requests, `alone.py`
simulates each event, and then `proving.py` searches every order, or `drawing.py` lets Hypothesis combine events.
Both also play the `scenarios/` of the cluster as it is written.
A workload is PROVED for an event only if every search of that event in its group has ended.
Whatever a search lacks has a record in `caveats/`, which limits its cells until it is answered.
An argument reads what a request adds from `caveats/additions.py`, and what an event does from `Question.effects`.
"""
