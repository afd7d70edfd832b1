"""The inner loops of the search, compiled to machine code."""
