"""Finds fair cycles in graphs of millions of states.

A change must keep the verdicts those of the plain algorithms in `search/graphs`, with which tests compare them.
"""
