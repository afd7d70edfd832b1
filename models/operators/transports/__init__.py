"""Sends the requests of Kubernetes clients to a function, and keeps every other connection from being opened.

    with intercepted(send):
        reconcile(name, namespace)

The libraries are optional. Each is patched when it has been imported, and behaves as usual outside the block.
"""
