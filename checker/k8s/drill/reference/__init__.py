"""The reference of diagnostics, for `drill --explain CODE` and for the manual.

Every cause and every rule has an example in examples.yaml. A test drills each, and keeps its message in messages.json.
"""
