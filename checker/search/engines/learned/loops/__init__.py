"""The inner loops of the search, compiled to machine code.

They allocate nothing and raise nothing. After a change, rebuild the libraries: see docs/adr/machine-code.md.
"""
