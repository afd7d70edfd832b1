"""The drill of a change: what differs from an earlier version or an earlier run, and what of it fails a build.

It uses all stages of the drill, and none of them uses it. `environments.py` has `reading.py` read both versions of
each environment, and keeps the `ledger.py` of changed files. `unread_sources.py` says which of them have no answer.
`run.py` drills one environment as far as `reach.py` says, plays the change that `applying.py` plans, and lets
`judging.py` decide what is new. `report.py` words the result, and `breakage.py` hands it to a check.

Every changed file has an entry in the ledger, and the headline says only what was tried.

A wrong alarm blocks somebody's merge. So whatever one side could not read is never a difference, and an old finding
fails only if the change sets it off.
"""
