"""The reports of overlaps. `words.py` has the sentences that the terminal, the page and the files for CI share."""
