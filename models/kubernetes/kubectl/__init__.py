"""The cluster as kubectl shows it: API objects, their tables, and the command itself."""
