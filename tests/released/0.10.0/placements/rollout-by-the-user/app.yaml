# The new pod shuns both clerks and its predecessor, so it finds no node if the clerks run apart.
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  replicas: 1
  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector:
    matchLabels: {app: till}
  template:
    metadata:
      labels: {app: till}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: till}}}
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: clerk}}}
      containers:
      - {name: till, image: 'till:1'}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: clerk}
spec:
  replicas: 2
  selector:
    matchLabels: {app: clerk}
  template:
    metadata:
      labels: {app: clerk}
    spec:
      containers:
      - {name: clerk, image: 'clerk:1'}
