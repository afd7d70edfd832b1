"""Partial-order reduction: proofs in which actions that only report what others did act last. See docs/adr/0064."""
