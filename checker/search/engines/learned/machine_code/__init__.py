"""Turns Python functions into machine code, and loads it.

The shipped libraries must be what their source gives, byte for byte: see docs/adr/machine-code.md.
"""
