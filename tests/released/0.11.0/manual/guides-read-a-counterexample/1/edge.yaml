apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: edge
spec:
  selector:
    matchLabels: {app: edge}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      labels: {app: edge}
    spec:
      containers:
        - name: proxy
          image: nginx:1.27
          ports:
            - {containerPort: 80, hostPort: 80}
