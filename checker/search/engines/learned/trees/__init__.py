"""Decision trees in arrays: they map the values that a function reads to its result."""
