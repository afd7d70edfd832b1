"""Lists all that a check of events has to answer, so that an entry without an answer is UNDETERMINED.

`owners.py` and `hindrances.py` list the entries from the input, and not from the plan, so work that a plan forgets
stays open. `closing.py` compares the entries with the result.
"""
