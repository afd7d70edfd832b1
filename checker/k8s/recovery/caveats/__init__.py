"""What the search of a group leaves out, and what answers for it."""
