"""Fetches what a request names: check files, the arguments of tests, rendered sources, revisions and `--live`."""
