"""Compares a dump with the first state of the model, in which every wanted pod is new, ready and on a healthy node.

These modules say what a proof requires, and do not list what can go wrong. So an unknown failure leaves no proof.

A check of events refutes no start that the dump shows to work: its cells are UNDETERMINED instead. A check without
events may refute such a start wrongly.
"""
