"""The learned engine: explicit-state search with memoized transitions and hash compaction.

Functions become decision trees, which compiled code walks. The engine trades start-up time for speed, and a tiny risk
of missing a state for memory.
"""
