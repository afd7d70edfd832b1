"""Compares an object with the recorded schema of Kubernetes, after its reader has accepted it.

A problem is certain only if every modelled API server refuses it. No message has a value of the object.
tests/observed/test_validator.py compares the answers with those of a real server.
"""
