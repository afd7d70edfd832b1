"""A pass has to account for the whole input. An entry that nothing has answered is UNDETERMINED.

`owners.py` and `hindrances.py` list the entries from the input, and not from the plan, so work that a plan forgets
stays open. `closing.py` compares the entries with the result.
"""
