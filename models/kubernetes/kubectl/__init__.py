"""The cluster as kubectl shows it: API objects, their tables, and the command itself.

It lets people read a counterexample with the tools that they know. Everything here only reads states, and prints as
upstream does. What the model does not know is left out or refused, never shown as empty.
"""
