"""Turns a counterexample into a trace, and a trace back into an execution."""
