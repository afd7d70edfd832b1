"""Partial-order reduction: run status updates last. See docs/adr/partial-order-reduction.md.

It trades generality for fewer states: it only proves, and only for systems whose actions declare `recomputes`. A
*report* is a field that such an action derives from others.

- `proving.py` runs the searches on the system that `reduced_system.py` builds.
- `proofs.py` decides which answers hold in all orders, with `comparing.py`, `settling.py`, `fresh_ids.py` and
  `merged_ids.py`.
- `refutations.py` looks for counterexamples while a large proof runs.
"""
