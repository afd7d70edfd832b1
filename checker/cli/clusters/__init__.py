"""Commands that show a cluster: `story`, `kubectl`, `serve` and `graph --map`.

They stand apart from `commands/` because they always need the Kubernetes model. They show states of the model, and
never change a real cluster.
"""
