"""Finds the outages that need two events, such as a rollout during a drain, for `explore --overlaps`.

Each application is simulated as in a drill, and a second event starts in each wait of the first (`sweep.py`).
`judging.py` keeps the pairs that a change can prevent. Only these and the pairs that were not tried decide the exit
code: `proofs.py` and `races.py` use the time that is left, and only add to the report.

The entry point is `run.planned_overlaps(request).run(...)`.

The search uses the drill's nodes, quorums and worst placements, and the first moment of each wait. Nodes keep their
sizes, and it strikes only workers that have pods. One rollout releases an application with all that it needs, and such
an application gets no proof. `--event` adds a random search of its own, and does not select the pairs.
"""
