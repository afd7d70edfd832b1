"""Checks the independent groups of a subject separately, and joins their results."""
