# The large pod finds no room if the small pods run on both other nodes.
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
      - {name: till, image: 'till:1', resources: {requests: {cpu: '3'}}}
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
      - {name: clerk, image: 'clerk:1', resources: {requests: {cpu: '2'}}}
