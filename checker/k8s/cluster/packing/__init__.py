"""The pods of a whole cluster by their sizes, and the one way to pack them onto its nodes."""
