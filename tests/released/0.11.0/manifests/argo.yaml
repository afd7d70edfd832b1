# The quota has no room for the pod that the Rollout starts first.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: clerk}
spec:
  replicas: 1
  selector:
    matchLabels: {app: clerk}
  workloadRef: {apiVersion: apps/v1, kind: Deployment, name: clerk-template}
  strategy:
    canary: {maxSurge: 1, maxUnavailable: 0}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: clerk-template}
spec:
  replicas: 0
  selector:
    matchLabels: {app: clerk}
  template:
    metadata:
      labels: {app: clerk}
    spec:
      containers:
      - {name: clerk, image: 'clerk:1'}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: pods}
spec:
  hard: {pods: "1"}
