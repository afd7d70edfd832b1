"""Reads the workloads of a drill, and groups them into applications.

A shortcut here makes the simulation smaller. It needs a checked condition under which it cannot change a cell, and a
test that compares the drill with and without it.
"""
