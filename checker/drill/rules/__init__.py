"""Warnings about problems that need no event, and notes on the assumptions of the drill."""
