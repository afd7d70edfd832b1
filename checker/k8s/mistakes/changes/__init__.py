"""Compares two versions of the manifests: what is applied, what is refused, and which names get lost."""
