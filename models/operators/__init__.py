"""Checks the code of real operators against a model of the API server.

The operator's code runs unchanged, so whatever stands in for the outside must not raise an error that the code could
catch. What is not modelled is refused or printed as an assumption.
"""
