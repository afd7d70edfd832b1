apiVersion: v1
kind: Namespace
metadata:
  name: supply-chain
  labels:
    signatures.example.com/verify: 'true'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: signature-cache
  namespace: supply-chain
  labels:
    app.kubernetes.io/name: signature-cache
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: signature-cache
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signature-cache
    spec:
      containers:
      - name: signature-cache
        image: registry.example.com/signature-cache:1.8.2
        ports:
        - name: main
          containerPort: 6379
        readinessProbe:
          tcpSocket:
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
---
apiVersion: v1
kind: Service
metadata:
  name: signature-cache
  namespace: supply-chain
spec:
  selector:
    app.kubernetes.io/name: signature-cache
  ports:
  - name: main
    port: 6379
    targetPort: main
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: verifier
  namespace: supply-chain
  labels:
    app.kubernetes.io/name: verifier
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: verifier
  template:
    metadata:
      labels:
        app.kubernetes.io/name: verifier
    spec:
      containers:
      - name: verifier
        image: registry.example.com/verifier:1.8.2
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
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: signature-cache
---
apiVersion: v1
kind: Service
metadata:
  name: verifier
  namespace: supply-chain
spec:
  selector:
    app.kubernetes.io/name: verifier
  ports:
  - name: main
    port: 443
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: verifier
  namespace: supply-chain
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: verifier
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: image-signatures
webhooks:
- name: verify.signatures.example.com
  admissionReviewVersions:
  - v1
  sideEffects: None
  failurePolicy: Fail
  timeoutSeconds: 5
  clientConfig:
    service:
      namespace: supply-chain
      name: verifier
      path: /verify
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
    - pods/ephemeralcontainers
  namespaceSelector:
    matchLabels:
      signatures.example.com/verify: 'true'
---
apiVersion: v1
kind: Namespace
metadata:
  name: billing
  labels:
    signatures.example.com/verify: 'true'
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: invoices
  namespace: billing
  labels:
    app.kubernetes.io/name: invoices
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: invoices
  template:
    metadata:
      labels:
        app.kubernetes.io/name: invoices
    spec:
      containers:
      - name: invoices
        image: registry.example.com/invoices:1.8.2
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
                  app.kubernetes.io/name: invoices
---
apiVersion: v1
kind: Service
metadata:
  name: invoices
  namespace: billing
spec:
  selector:
    app.kubernetes.io/name: invoices
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: invoices
  namespace: billing
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: invoices
