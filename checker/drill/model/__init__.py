"""The data that the stages of a drill hand on: events, outcomes, notes and the result."""
