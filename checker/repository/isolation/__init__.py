"""Keeps an untrusted repository, such as a stranger's pull request, away from the rest of the machine.

`border.py` has the one check for paths. `processes.py` runs a program with limits, and `sandbox.py` takes the network
and all other files from it. `masked_texts.py` masks the manifests in traces.
docs/reference/security.md states what is guaranteed on which system.

A change must keep this true: each path that a repository names passes `Border.inside` before it is opened, each
program starts in `run_program`, and nothing in a repository can switch the sandbox off.
"""
