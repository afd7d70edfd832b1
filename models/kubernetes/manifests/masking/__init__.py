"""Masks the manifests that a file embeds. People share such files, and keep credentials in any text.

No list of what looks secret can be complete, so a file keeps only what is read. `read_fields.py` has the fields that
are read whole, and `known_words.py` the words that guesses read in all other texts. `objects.py` masks the rest.
"""
