# One member is drained while the node of the other one is lost.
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
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: vote}}}
      containers:
      - {name: vote, image: 'vote:1'}
---
apiVersion: v1
kind: Service
metadata: {name: vote}
spec:
  selector: {app: vote}
  ports: [{port: 80}]
