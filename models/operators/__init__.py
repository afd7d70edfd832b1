"""Checks the code of real operators against a model of the API server.

There are no nodes and pods. The state is one `World`, with the replies that each running reconcile has received.
Begin with `system.py`. A change must keep this true: what the model cannot follow gives no proof, and its message says
what to write. Stored traces name steps, so states may be merged, but a step that was possible stays possible.
"""
