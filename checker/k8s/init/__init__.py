"""Tries the sources that `clusterproof init` proposes, and makes its check file, its workflow and its summary."""
