# A rollout hangs if the unknown class fast makes network disks.
apiVersion: apps/v1
kind: Deployment
metadata: {name: stock}
spec:
  replicas: 1
  selector:
    matchLabels: {app: stock}
  template:
    metadata:
      labels: {app: stock}
    spec:
      containers:
      - {name: stock, image: 'stock:1', volumeMounts: [{name: data, mountPath: /data}]}
      volumes:
      - name: data
        persistentVolumeClaim: {claimName: stock}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: stock}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: fast
  resources:
    requests: {storage: 1Gi}
