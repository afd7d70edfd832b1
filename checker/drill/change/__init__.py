"""The drill of a change: what differs from an earlier version or an earlier run, and what of it fails a build.

It uses all stages of the drill, and none of them uses it. `run.py` drills both versions as far as `reach.py` says,
plays the change that `applying.py` plans, and lets `judging.py` decide what is new. `report.py` words the result.

A wrong alarm blocks somebody's merge. So whatever one side could not read is never a difference, and an old finding
fails only if the change sets it off.
"""
