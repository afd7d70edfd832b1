"""Guesses what a folder deploys, if no check file says it.

`search.py` is the entry point. `candidates.py` finds the units, `chart_values.py` and `recipes.py` look for the values
of charts, `guessed_charts.py` renders them, and `other_tools.py` names what is not run. `proposal.py` turns a guess
into the sources that `clusterproof init` writes, once `k8s/init/proposal_trials.py` has tried them.
`dumped_cluster.py` recognises a dump, in which nothing is guessed.

A guess must stay timid: the report calls it a guess, and it names what it leaves out. A repository that it gets wrong
needs a clusterproof.yaml, and no further folder name or reader here.
"""
