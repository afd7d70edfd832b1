"""Symmetry reduction: states that differ only by a renaming of interchangeable ids get one fingerprint.

It trades more calls of each function, which test the symmetry, for fewer states. The search keeps the first state that
it finds of each orbit, so every kept state is reachable. See docs/adr/symmetry.md.

- `classes.py` finds the interchangeable ids, and `property_families.py` the ids that a property must distinguish.
- `merging.py` chooses how a fingerprint ignores the names of a class: as a multiset, by sorting, or by permuting.
- `keys.py` computes the fingerprints from `value_hashes.py`, and `arrays.py` arranges their keys for compiled loops.
- `symmetry_check.py` tests on each evaluation that functions commute with renamings (`commuting.py`, `folded.py`). It
  tries `sample_renamings.py` and `relevant_renamings.py`. `constants.py` finds functions that name an id, and
  `plain_folds.py` the folds that cannot reveal names.
- `hidden_names.py` tests a user's function that reads a whole pool of pods, by running it with `masks.py`.
- `pool_use.py` verifies that the free ids of a pool are equal.
- `traces.py` turns the trace of one object into that of another.
"""
