"""Finds fair cycles in graphs of millions of states."""
