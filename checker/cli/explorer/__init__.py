"""`clusterproof explorer`: choose the steps of a system in the browser, and see what follows.

The page knows no rules: it sends choices, and `session.py` takes the steps with the specification's own functions. The
server has to stay on 127.0.0.1, and to answer only its own page.
"""
