"""Proves liveness after one event by showing that every run ends, and that every end is good.

That needs only the resting states and the absence of cycles, which persistent sets keep without a condition on cycles
or on visibility. So a depth-first search without edges is enough. It knows no model: `System.termination` says which
steps may go first, and which states are equal. Whatever it cannot decide goes to the other engines.
"""
