"""Turns the runs of a drill into rows: which Service is down, for how long, and why.

facts.py reads each run, and merging.py keeps the worst of each fact over all runs. No fact replaces another, so a short
outage cannot hide a stuck event. A row is complete when it leaves this stage, and no later one changes its facts.
"""
