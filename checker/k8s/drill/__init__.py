"""The drill: what happens to each Service when one thing after another happens to its cluster.

A drill trades proof for speed. It simulates the whole cluster with the same components as a check, but in only one
order of the steps of an instant, and in only some placements of the pods. So it answers in seconds, and proves nothing.
The entry point is `planning.planned_drill(request).run()`.

Its stages import only earlier ones: model, plan, simulate, outcomes, drain, fixes, rules, result, report. They hand
on records, never sentences, and no stage looks at the text of a message.
"""
