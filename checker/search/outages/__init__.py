"""Reduces a run of a cluster to the few steps that cause its outage or its dead end, or that break its claim.

Every fault and command of the run before the outage is kept. Nothing here changes a verdict or a step of a trace.
"""
