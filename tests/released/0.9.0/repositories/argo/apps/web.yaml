---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {"name": "web", "namespace": "apps"}
spec: {"source": {"repoURL": "https://git.invalid/team/shop.git", "path": "web"}, "destination": {"namespace": "web"}}
