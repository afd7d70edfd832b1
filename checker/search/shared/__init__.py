"""The parts that all engines share: options, limits, breadth-first search, property monitor, memoization, answers."""
