"""The catalogue of fixes, which `check` and `drill` share.

Each fix is a function from a `Target` to a `Fix`, or to None if it has nothing to change. It states its patch, its
advice and its precautions here and nowhere else. A fix that may do harm has a caution. Both commands try the fixes on
the patched manifests: a check those for the cause that it has diagnosed, and a drill all that may help.

No fix proposes a second pod for a StatefulSet or a data store, a shared data volume, or a wider selector.
"""
