"""What `clusterproof init` writes and prints."""
