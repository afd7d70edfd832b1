"""Describes a cluster for people: its states and steps, the assumptions of a check, and diagnoses.

Nothing here changes a state or a verdict. Whatever the model assumes needs a line in `assumptions.py`.
"""
