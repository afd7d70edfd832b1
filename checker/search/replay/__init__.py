"""Turns a counterexample into a trace, and a trace back into an execution.

It calls only the specification's own functions, without caches, so a fault of an engine cannot make a false trace.
"""
