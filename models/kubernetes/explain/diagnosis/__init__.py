"""Explains why a claim about a cluster is false, and what to change, with a file for each frequent cause.

`diagnose.py` is the entry point. A proposed change must remove the finding. One that carries fixes is tried by
`check`. For a mere sentence, tests/unit/models/kubernetes/test_advice.py follows the advice, and checks again.
"""
