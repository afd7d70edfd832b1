"""Shapes with fixed positions. A layout places them once, and `svg.py` and `dot.py` only write them."""
