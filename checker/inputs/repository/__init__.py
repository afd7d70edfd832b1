"""Finds what a repository deploys, and renders it with the user's own helm and kustomize.

`deployed.py` is the entry point. `candidates.py` and `environments.py` choose the units, `gitops.py` follows the
objects of Flux and Argo CD, and `helm.py` and `kustomize.py` call the programs. `variants.py` detects a second way
to install the same workloads, and `other_tools.py` names the tools that clusterproof does not run.
"""
