"""Runs an operator's code as a pure function of its global variables, the clock, a seed and the replies so far.

A change must keep this true: when a stand-in cannot do its job, it stops the run. The operator never gets an exception
that the real thing would not raise, because it could catch that, and be proved on its error branch alone.
"""
