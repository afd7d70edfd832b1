"""The result of a drill in words: the screen, the page, JSON and a kustomize component.

The report decides nothing: it changes no cell and no exit code. The screen and the page rank the same findings, and
the headline is about the first. The default screen has at most 40 lines of 100 columns for any input, so every list on
it has a limit. It leaves out whole items, and says how many.
"""
