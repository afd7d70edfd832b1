"""Converts a trace to text, Mermaid, Graphviz or JSON.

Names and texts come from users, so each format has to escape them. Stored traces must keep opening.
"""
