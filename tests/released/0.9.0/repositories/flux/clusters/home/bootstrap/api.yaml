---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {"name": "api", "namespace": "apps"}
spec: {"path": "./clusters/home/api", "sourceRef": {"kind": "GitRepository", "name": "flux-system"}}
