"""Prepares the applications of a drill: their present state, their changes, and what is left out.

A shortcut here makes the simulation smaller. It needs a checked condition under which it cannot change a cell, and a
test that compares the drill with and without it.
"""
