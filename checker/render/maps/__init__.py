"""The map of a cluster: its description, and the drawings for Graphviz and Mermaid. The page draws it by itself.

All drawings read only `service_map.py`, so that they agree, and each has to escape the names in it.
"""
