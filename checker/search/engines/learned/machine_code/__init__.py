"""Turns Python functions into machine code, and loads it."""
