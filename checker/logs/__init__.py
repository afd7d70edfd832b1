"""Trace validation: decides whether some execution of a specification explains a log.

EXPLAINED needs such an execution, and the opposite needs a complete search. Anything else is undetermined.
"""
