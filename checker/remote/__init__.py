"""Sends independent searches to a Ray cluster: see docs/adr/0066."""
