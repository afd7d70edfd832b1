apiVersion: v1
kind: Namespace
metadata:
  name: platform
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rewriter
  namespace: platform
  labels:
    app.kubernetes.io/name: rewriter
    mirror.example.com/skip: 'true'
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rewriter
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rewriter
    spec:
      containers:
      - name: rewriter
        image: registry.example.com/rewriter:1.8.2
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
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
---
apiVersion: v1
kind: Service
metadata:
  name: rewriter
  namespace: platform
spec:
  selector:
    app.kubernetes.io/name: rewriter
  ports:
  - name: main
    port: 443
    targetPort: main
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: registry-rewriter
webhooks:
- name: pods.mirror.example.com
  admissionReviewVersions:
  - v1
  sideEffects: None
  failurePolicy: Fail
  timeoutSeconds: 5
  clientConfig:
    service:
      namespace: platform
      name: rewriter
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
  namespaceSelector:
    matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: NotIn
      values:
      - kube-system
  objectSelector:
    matchExpressions:
    - key: mirror.example.com/skip
      operator: DoesNotExist
---
apiVersion: v1
kind: Namespace
metadata:
  name: docs
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wiki
  namespace: docs
  labels:
    app.kubernetes.io/name: wiki
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: wiki
  template:
    metadata:
      labels:
        app.kubernetes.io/name: wiki
    spec:
      containers:
      - name: wiki
        image: registry.example.com/wiki:1.8.2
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
                  app.kubernetes.io/name: wiki
---
apiVersion: v1
kind: Service
metadata:
  name: wiki
  namespace: docs
spec:
  selector:
    app.kubernetes.io/name: wiki
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: wiki
  namespace: docs
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: wiki
