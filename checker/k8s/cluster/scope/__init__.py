"""Turns the settings, faults and user actions of a request into the `Scope` of the model."""
