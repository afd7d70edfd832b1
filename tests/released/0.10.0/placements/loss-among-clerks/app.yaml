# The pod shuns the clerks, so it finds no other node if they all run apart.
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
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: clerk}}}
      containers:
      - {name: till, image: 'till:1'}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: clerk}
spec:
  replicas: 3
  selector:
    matchLabels: {app: clerk}
  template:
    metadata:
      labels: {app: clerk}
    spec:
      containers:
      - {name: clerk, image: 'clerk:1'}
