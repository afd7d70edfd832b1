"""A read-only API server for the steps of a trace: discovery, objects, tables, selectors and watches.

It opens no socket: `serve` and the built-in client both ask it. Rules that any API server has belong in `api/rest/`.
"""
