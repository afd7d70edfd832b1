"""The data that the stages of a drill hand on: events, outcomes, stories, fixes and notes."""
