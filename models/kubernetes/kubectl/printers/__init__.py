"""Upstream's printers, which make rows of tables from API objects. `kinds.py` has the columns of every kind."""
