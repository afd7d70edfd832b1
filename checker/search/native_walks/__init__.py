"""The random walks of `explore` in machine code: the same schedules, restarts and fair suffixes as in `walks`.

A compiled loop (`loop.py`) follows the decision trees of the step cache. Whenever it needs Python, it returns a
request, and `walker.py` answers and calls it again. So all of its state is in arrays (`arrays.py`), and each phase may
be repeated.

A change must keep two things true. A walk depends only on its seed and on the earlier walks of its round: never on what
the cache holds, or on the codes of values, which differ between processes. And the loop decides no verdict: the
functions themselves judge each new result of a property, and repeat each path that is reported.
"""
