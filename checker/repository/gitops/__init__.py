"""Follows the objects of Flux and Argo CD to what they deploy.

`understood.py` lists the fields that are applied. The settings in `argocd-cm` are not read. Hooks that no
installation or sync runs, such as tests and `pre-delete`, are left out.
"""
