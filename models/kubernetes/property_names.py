"""The names of built-in properties that the model refers to. It may not import the properties themselves."""

SURVIVE = "running-workloads-survive-control-plane-loss"
AVAILABLE = "service-available"
