"""Makes a pod from its template, and admits it. All commands go through `pod_creation.create_pod`.

A refusal is certain. Whatever else may stop a pod is a gate, and `ledger.py` closes the list of these.
"""
