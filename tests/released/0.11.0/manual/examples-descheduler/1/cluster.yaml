apiVersion: v1
kind: Pod
metadata: {name: big}
spec:
  containers: [{name: big, image: "big:1", resources: {requests: {cpu: 3500m}}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "web:1", readinessProbe: {tcpSocket: {port: 80}}, resources: {requests: {cpu: 1}}}]
