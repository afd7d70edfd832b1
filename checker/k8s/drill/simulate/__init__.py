"""Deploys a cluster in the simulator, plays the scripts of events on it, and records a timeline for each subject.

A run depends only on the cluster, the placement and the script, so that any process can play it again.
Each shortcut (fewer pods or nodes, no sizes, skipped strikes) needs a condition in the code under which it changes no
cell, and a test that compares it with its absence: see tests/unit/checker/k8s/drill/test_metamorphic.py.
"""
