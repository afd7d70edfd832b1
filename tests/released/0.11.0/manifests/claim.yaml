# The claim names a volume that is too small for it.
apiVersion: v1
kind: PersistentVolume
metadata: {name: books}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteMany]
  nfs: {server: files.example.org, path: /books}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: books}
spec:
  storageClassName: ""
  volumeName: books
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 5Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: books}
spec:
  replicas: 1
  selector:
    matchLabels: {app: books}
  template:
    metadata:
      labels: {app: books}
    spec:
      volumes:
      - {name: data, persistentVolumeClaim: {claimName: books}}
      containers:
      - {name: books, image: 'books:1', volumeMounts: [{name: data, mountPath: /data}]}
