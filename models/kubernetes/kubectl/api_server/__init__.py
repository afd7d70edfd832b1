"""A read-only API server for the steps of a trace: discovery, objects, tables, selectors and watches."""
