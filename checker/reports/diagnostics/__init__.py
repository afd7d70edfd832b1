"""Turns findings into diagnostics, which the terminal, the page and the comment share."""
