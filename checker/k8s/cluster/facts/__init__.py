"""What the manifests say about an application beyond the rules of Kubernetes. All commands read it here."""
