# The budget blocks the drain of the third of three equal workers, if a member runs there.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: vote}
spec:
  replicas: 2
  serviceName: vote
  selector:
    matchLabels: {app: vote}
  template:
    metadata:
      labels: {app: vote}
    spec:
      containers:
      - {name: vote, image: 'vote:1'}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: vote}
spec:
  minAvailable: 2
  selector:
    matchLabels: {app: vote}
