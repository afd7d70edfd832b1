"""Upstream's printers, which create the rows of tables from API objects, one file for each kind."""
