apiVersion: apps/v1
kind: Deployment
metadata: {name: mail}
spec:
  replicas: 1
  selector:
    matchLabels: {app: mail}
  template:
    metadata:
      labels: {app: mail}
    spec:
      containers:
      - {name: mail, image: 'mail:1'}
