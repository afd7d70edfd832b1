apiVersion: v1
kind: Namespace
metadata:
  name: security
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: baseline
  namespace: security
  labels:
    app.kubernetes.io/name: baseline
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: baseline
  template:
    metadata:
      labels:
        app.kubernetes.io/name: baseline
    spec:
      containers:
      - name: baseline
        image: registry.example.com/baseline:1.8.2
        ports:
        - name: main
          containerPort: 8443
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
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: baseline
---
apiVersion: v1
kind: Service
metadata:
  name: baseline
  namespace: security
spec:
  selector:
    app.kubernetes.io/name: baseline
  ports:
  - name: main
    port: 443
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: baseline
  namespace: security
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: baseline
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: pod-baseline
webhooks:
- name: workloads.baseline.example.com
  admissionReviewVersions:
  - v1
  sideEffects: None
  failurePolicy: Fail
  timeoutSeconds: 5
  clientConfig:
    service:
      namespace: security
      name: baseline
      path: /validate
      port: 443
  rules:
  - apiGroups:
    - ''
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - pods
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - deployments
    - replicasets
    - statefulsets
    - daemonsets
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
---
apiVersion: v1
kind: Namespace
metadata:
  name: ledger
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: accounts
  namespace: ledger
  labels:
    app.kubernetes.io/name: accounts
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: accounts
  template:
    metadata:
      labels:
        app.kubernetes.io/name: accounts
    spec:
      containers:
      - name: accounts
        image: registry.example.com/accounts:1.8.2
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
                  app.kubernetes.io/name: accounts
---
apiVersion: v1
kind: Service
metadata:
  name: accounts
  namespace: ledger
spec:
  selector:
    app.kubernetes.io/name: accounts
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: accounts
  namespace: ledger
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: accounts
