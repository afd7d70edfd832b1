apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: queue
  annotations:
    clusterproof/quorum: "2" # it answers while two of its three pods do
spec:
  replicas: 3
  serviceName: queue
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: queue}}
  template:
    metadata: {labels: {app: queue}}
    spec:
      containers:
        - name: queue
          image: example.com/queue:1.0
          readinessProbe: {httpGet: {path: /ready, port: 8080}, initialDelaySeconds: 15, periodSeconds: 5}
---
apiVersion: v1
kind: Service
metadata: {name: queue}
spec: {selector: {app: queue}, ports: [{port: 8080}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: queue}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: queue}}}
