"""A decision tree for each statement, for functions whose own tree would be too large.

The tree of a whole function grows with the product of all that it reads; those of its statements grow with the sum.
A statement handles only the plain cases. For anything else, such as an error, the whole function is asked, so the
rules of the language stand in one place. A change must keep the steps and claims exactly those of the whole function,
in the same order. See docs/adr/learned-engine.md.

- `cache.py` has the trees, and learns their holes. `following.py` runs them on many rows.
- `statements.py` cuts the functions, `functions.py` keeps their pieces, and `variables.py` numbers their variables.
- `statement_loop.py` runs a statement on one of the `batches.py`. `action_statements.py` and `property_statements.py`
  make the leaf of each run.
"""
