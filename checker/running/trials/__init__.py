"""Tries the fixes for the findings of a check or a random search."""
