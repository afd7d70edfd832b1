"""Finds the Services that each workload needs: declared, named by probes and init containers, or guessed."""
