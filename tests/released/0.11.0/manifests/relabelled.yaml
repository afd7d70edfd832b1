# Against single.yaml, the API server refuses this update of the selector.
apiVersion: apps/v1
kind: Deployment
metadata: {name: till}
spec:
  replicas: 1
  selector:
    matchLabels: {app: cash}
  template:
    metadata:
      labels: {app: cash}
    spec:
      containers:
      - {name: till, image: 'till:1'}
