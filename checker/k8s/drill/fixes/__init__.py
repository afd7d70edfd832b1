"""Tries the fixes of the catalogue: on one application at a time, and then all together.

A fix is a patch, and its trial simulates exactly that patch. It is proposed only if it helps and makes nothing worse in
the whole cluster. One that may do harm which the drill cannot see is a question, and is never written.
"""
