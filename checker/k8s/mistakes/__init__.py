"""Mistakes that need no event: the rules that read only the manifests, for the drill and for checks alike.

A false alarm costs more than a miss. What an operator, a hook or an unread source may supply is not certain, and only
what is certain may fail a run. No rule here simulates anything, or knows the nodes.
"""
