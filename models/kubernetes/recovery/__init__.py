"""What the model declares for proofs that a cluster recovers from one event: see docs/adr/recovery.md.

No check can test these arguments in full. Whoever changes a declared action has to keep them true, and
tests/differential/test_recovery.py compares them with the search in all orders.
"""
