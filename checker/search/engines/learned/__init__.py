"""The learned engine: explicit-state search with memoized transitions and hash compaction.

Functions become decision trees, which compiled code walks. The engine trades start-up time for speed, and a tiny risk
of missing a state for memory. A change must keep its states, steps and verdicts those of the reference engine, on any
number of threads and after a checkpoint; only counts may decide what it does. See docs/adr/learned-engine.md.
"""
