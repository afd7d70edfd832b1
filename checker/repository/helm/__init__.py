"""Renders Helm charts, and finds the template line of each object."""
