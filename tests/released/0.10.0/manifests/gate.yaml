# The only pod of a webhook has to allow the deletion of the pod of single.yaml.
apiVersion: apps/v1
kind: Deployment
metadata: {name: gate}
spec:
  replicas: 1
  selector:
    matchLabels: {app: gate}
  template:
    metadata:
      labels: {app: gate}
    spec:
      containers:
      - {name: gate, image: 'gate:1'}
---
apiVersion: v1
kind: Service
metadata: {name: gate}
spec:
  selector: {app: gate}
  ports:
  - {port: 443, targetPort: 8443}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: gate}
webhooks:
- name: gate.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  failurePolicy: Fail
  clientConfig:
    service: {name: gate, namespace: default}
  objectSelector:
    matchLabels: {app: till}
  rules:
  - {apiGroups: [''], apiVersions: [v1], operations: [CREATE, DELETE], resources: [pods]}
