"""Describes a cluster for people: its states and steps, the assumptions of a check, and diagnoses."""
