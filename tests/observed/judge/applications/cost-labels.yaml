apiVersion: v1
kind: Namespace
metadata:
  name: finops
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cost-labels
  namespace: finops
  labels:
    app.kubernetes.io/name: cost-labels
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: cost-labels
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cost-labels
    spec:
      containers:
      - name: cost-labels
        image: registry.example.com/cost-labels:1.8.2
        ports:
        - name: main
          containerPort: 9443
        readinessProbe:
          httpGet:
            path: /readyz
            port: main
            scheme: HTTPS
          periodSeconds: 2
          failureThreshold: 2
        resources:
          requests:
            cpu: 200m
            memory: 256Mi
          limits:
            memory: 256Mi
        lifecycle:
          preStop:
            sleep:
              seconds: 5
---
apiVersion: v1
kind: Service
metadata:
  name: cost-labels
  namespace: finops
spec:
  selector:
    app.kubernetes.io/name: cost-labels
  ports:
  - name: main
    port: 443
    targetPort: main
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: cost-labels-required
webhooks:
- name: owners.finops.example.com
  admissionReviewVersions:
  - v1
  sideEffects: None
  failurePolicy: Fail
  timeoutSeconds: 5
  clientConfig:
    service:
      namespace: finops
      name: cost-labels
      path: /validate
      port: 443
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - deployments
    - statefulsets
  - apiGroups:
    - ''
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - services
    - persistentvolumeclaims
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: cost-labels-copy
webhooks:
- name: pods.finops.example.com
  admissionReviewVersions:
  - v1
  sideEffects: None
  failurePolicy: Ignore
  timeoutSeconds: 5
  clientConfig:
    service:
      namespace: finops
      name: cost-labels
      path: /mutate
      port: 443
  rules:
  - apiGroups:
    - ''
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - pods
---
apiVersion: v1
kind: Namespace
metadata:
  name: analytics
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: dashboards
  namespace: analytics
  labels:
    app.kubernetes.io/name: dashboards
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: dashboards
  template:
    metadata:
      labels:
        app.kubernetes.io/name: dashboards
    spec:
      containers:
      - name: dashboards
        image: registry.example.com/dashboards:1.8.2
        ports:
        - name: main
          containerPort: 8080
        readinessProbe:
          httpGet:
            path: /readyz
            port: main
          periodSeconds: 2
          failureThreshold: 2
        resources:
          requests:
            cpu: 200m
            memory: 256Mi
          limits:
            memory: 256Mi
        lifecycle:
          preStop:
            sleep:
              seconds: 5
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: dashboards
---
apiVersion: v1
kind: Service
metadata:
  name: dashboards
  namespace: analytics
spec:
  selector:
    app.kubernetes.io/name: dashboards
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: dashboards
  namespace: analytics
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: dashboards
