"""The result of a drill in words: the screen, the page, JSON and a kustomize component.

The report decides nothing: it changes no cell and no exit code. Every output reads the same diagnostics, whose causes
the run has recorded. The default screen has at most 40 lines for any input, and names the codes that it leaves out.
"""
