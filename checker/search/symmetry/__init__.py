"""The basis of symmetry reduction: renames interchangeable ids, and tests that a declared symmetry holds.

The reduction trades the time for these tests for fewer states. engines/learned/orbits merges the states.
"""
