"""Runs of the cluster as it is written, which know nothing of the arguments that make a proof smaller.

`written.py` joins each client with its servers, `starts.py` places their pods, `choosing.py` builds a scenario, and
`stage.py` plays it. `check` plays a fixed list with one event each (`beside_proofs.py`), and `explore` also lets
Hypothesis choose mixes of events (`mixing.py`). With a test's own actions, it takes random walks before these
(`walking.py`). A run can only refute: one that passes lifts no limit.
"""
