"""Turns the runs of a drill into rows: which Service is down, for how long, and why.

facts.py reads each run, and merging.py keeps the worst of each fact over all runs. No fact replaces another, so a short
outage cannot hide a stuck event. A row is complete when it leaves this stage, and no later one changes its facts.

Each Service that selects pods has a row, and so has each workload without a Service. Jobs count as finished unless a
dump shows them running. If a drain waits forever, its blocking pods are reported and then deleted, so that the event
reaches the other workloads.
"""
