"""Converts one trace or map to text, Mermaid, Graphviz, HTML or JSON.

Names and texts come from users, so each format has to escape them. Stored traces must keep opening.
"""
