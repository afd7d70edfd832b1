"""Renders what a repository deploys, with the user's own helm and kustomize.

There are three ways in, and each gives a `Deployed`: `declared.py` for the sources of a check file, `guessing/` for a
folder without one, and `single_units.py` for one kustomization or file. `gitops/` follows the objects of Flux and
Argo CD, `helm/` and `kustomize.py` call the programs, and `isolation/` confines them.

A repository is untrusted: every path goes through `Workspace`, and nothing in it can allow commands or downloads.
What cannot be rendered becomes an omission, and is never dropped.
"""
