"""Turns custom objects into the workloads, Services and PodDisruptionBudgets that their operators create.

All knowledge about an operator is data in a table, which users can extend. The head of kinds.yaml promises its format.
The generated objects are assumptions, so each names the custom object that it comes from.
"""
