"""The results of a check: verdicts, traces and statistics.

They are plain data that every other package may import. Their public fields are promised in docs/reference/api.md.
"""
