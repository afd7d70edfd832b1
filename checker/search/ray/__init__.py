"""Sends independent searches to a Ray cluster: see docs/adr/independent-searches.md."""
