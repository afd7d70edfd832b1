"""Answers whether nodes of a running cluster can be drained now.

Every pod on these nodes gets one record, made from the pod as the cluster shows it. The verdict is a function of these
records and of the outages. What cannot be judged is a `Condition` with the name of an object, and never a yes.
The entry point is `judging.judge_drain`.
"""
