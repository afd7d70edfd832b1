"""The Kubernetes API on plain JSON values: kinds, schemas, defaults, selectors, discovery and Status errors.

Both API servers use it: the one that stores the objects of operators, and the one that shows a state to kubectl.
tests/observed/test_api_server.py compares it with a real server. So change a rule here only together with that test.
"""
