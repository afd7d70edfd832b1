"""Fills the trees by calling functions, and decides which functions run in statements.

A checkpoint repeats these calls from the journal. So a change must record whatever creates a value, a column or a leaf.
"""
