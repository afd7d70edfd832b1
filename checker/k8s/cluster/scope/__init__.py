"""What may happen to a cluster: its settings, faults and user actions."""
