"""Finds what a repository deploys, and renders it with the user's own helm and kustomize.

`deployed.py` is the entry point. `candidates.py` and `environments.py` decide what counts, `gitops.py` follows the
objects of Flux and Argo CD, and `helm.py` and `kustomize.py` call the programs. `variants.py` keeps a second
way to install the same workloads out, and `other_tools.py` names what is deployed by tools that are not run.
"""
