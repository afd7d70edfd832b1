"""Systems written in the language: classic examples, and Kubernetes.

A model uses only the language, and knows nothing of engines, reports or repositories.
"""
