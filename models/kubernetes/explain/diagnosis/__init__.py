"""Explains why a claim about a cluster is false, and what to change, with a file for each frequent cause."""
