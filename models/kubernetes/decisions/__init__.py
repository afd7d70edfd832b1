"""The decisions of Kubernetes' components, as pure functions of plain values.

They keep upstream's names and arguments, so that upstream's test tables can be run against them.
"""
