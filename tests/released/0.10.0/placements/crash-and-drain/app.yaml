# The budget blocks the drain of the second worker, if the only pod runs there.
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  replicas: 1
  selector:
    matchLabels: {app: till}
  template:
    metadata:
      labels: {app: till}
    spec:
      containers:
      - {name: till, image: 'till:1'}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: till}
spec:
  minAvailable: 1
  selector:
    matchLabels: {app: till}
