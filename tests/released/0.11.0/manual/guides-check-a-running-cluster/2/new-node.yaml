apiVersion: v1
kind: Node
metadata: {name: batch-3, labels: {pool: batch}}
status:
  allocatable: {cpu: "12", memory: 32Gi, pods: "110"}
