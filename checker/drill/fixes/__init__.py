"""The fixes that a drill can propose, and the search that tries them.

A fix is a patch, and its trial simulates exactly that patch. It is proposed only if it helps and makes nothing worse in
the whole cluster. One that may do harm which the drill cannot see is a question, and is never written.
"""
