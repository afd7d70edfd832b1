"""The parts that all engines share: options, limits, breadth-first search, property monitor, memoization, answers.

Engines only find states. The verdicts are derived here, once, so that a search that was cut can never prove.
"""
