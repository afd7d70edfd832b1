# A rollout hangs if the unknown class slow makes network disks.
apiVersion: apps/v1
kind: Deployment
metadata: {name: archive}
spec:
  replicas: 1
  selector:
    matchLabels: {app: archive}
  template:
    metadata:
      labels: {app: archive}
    spec:
      containers:
      - {name: archive, image: 'archive:1', volumeMounts: [{name: data, mountPath: /data}]}
      volumes:
      - name: data
        persistentVolumeClaim: {claimName: archive}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: archive}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: slow
  resources:
    requests: {storage: 1Gi}
