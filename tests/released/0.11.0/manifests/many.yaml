# After a node failure, the pods do not fit on the other worker, which has four cores.
apiVersion: apps/v1
kind: Deployment
metadata: {name: crowd}
spec:
  replicas: 10
  selector:
    matchLabels: {app: crowd}
  template:
    metadata:
      labels: {app: crowd}
    spec:
      containers:
      - {name: crowd, image: 'crowd:1', resources: {requests: {cpu: 450m}}}
