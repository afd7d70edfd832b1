"""The data that the stages of a drill hand on: events, outcomes, stories, fixes and notes.

Records refer to objects by name and kind, so that they can be compared between runs and sent between processes.
"""
