"""Applies a fix to the manifests, and shows it as a diff, a request or values of a chart."""
