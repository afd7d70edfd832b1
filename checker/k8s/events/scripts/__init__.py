"""The scripts of the events that depend on the workloads or on the provider of the nodes."""
