---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {"name": "flux-system", "namespace": "apps"}
spec: {"path": "./clusters/home/bootstrap", "sourceRef": {"kind": "GitRepository", "name": "flux-system"}}
