"""The engines. Each searches a system and checks its properties, and all give the same verdicts.

`reference/` is the standard. A faster engine needs a test in tests/differential that compares it with that one.
"""
