"""The lanes of the pods in an outage or a dead end, as text and as a picture."""
