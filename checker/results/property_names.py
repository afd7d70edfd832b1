"""The names of the properties that answers refer to. Importing the properties themselves would load the model."""

CONVERGE = "replicas-converge"
DRAIN = "drain-is-not-blocked"
