# Beside budget.yaml, a drain hangs. The trace of a pipe embeds this manifest.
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
      - name: till
        image: 'till:1'
        env:
        - {name: DB_PASSWORD, value: made-up-one}
        - {name: DB_URL, value: 'postgres://till:made-up-two@db.example.org:5432/till'}
