"""Runs independent tasks in child processes. The results must not depend on the number of processes."""
