"""Compares a dump with the first state of the model, in which every wanted pod is new, ready and on a healthy node.

These modules say what a proof requires, and do not list what can go wrong. So an unknown failure leaves no proof.
"""
