"""The exhaustive search of one question about one group."""
