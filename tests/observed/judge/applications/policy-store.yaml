apiVersion: v1
kind: Namespace
metadata:
  name: authz
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: policy-store
  namespace: authz
  labels:
    app.kubernetes.io/name: policy-store
spec:
  replicas: 1
  serviceName: policy-store
  selector:
    matchLabels:
      app.kubernetes.io/name: policy-store
  template:
    metadata:
      labels:
        app.kubernetes.io/name: policy-store
    spec:
      containers:
      - name: policy-store
        image: registry.example.com/policy-store:1.8.2
        ports:
        - name: main
          containerPort: 8181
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
              seconds: 15
---
apiVersion: v1
kind: Service
metadata:
  name: policy-store
  namespace: authz
spec:
  selector:
    app.kubernetes.io/name: policy-store
  ports:
  - name: main
    port: 8181
    targetPort: main
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gatehouse
  namespace: authz
  labels:
    app.kubernetes.io/name: gatehouse
  annotations:
    clusterproof/needs: 'policy-store: readiness'
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: gatehouse
  template:
    metadata:
      labels:
        app.kubernetes.io/name: gatehouse
      annotations:
        played/ready-with: policy-store
    spec:
      containers:
      - name: gatehouse
        image: registry.example.com/gatehouse:1.8.2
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
                app.kubernetes.io/name: gatehouse
---
apiVersion: v1
kind: Service
metadata:
  name: gatehouse
  namespace: authz
spec:
  selector:
    app.kubernetes.io/name: gatehouse
  ports:
  - name: main
    port: 443
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gatehouse
  namespace: authz
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: gatehouse
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: gatehouse
webhooks:
- name: pods.authz.example.com
  admissionReviewVersions:
  - v1
  sideEffects: None
  failurePolicy: Fail
  timeoutSeconds: 5
  clientConfig:
    service:
      namespace: authz
      name: gatehouse
      path: /validate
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
    - key: app.kubernetes.io/name
      operator: NotIn
      values:
      - gatehouse
---
apiVersion: v1
kind: Namespace
metadata:
  name: crm
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: contacts
  namespace: crm
  labels:
    app.kubernetes.io/name: contacts
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: contacts
  template:
    metadata:
      labels:
        app.kubernetes.io/name: contacts
    spec:
      containers:
      - name: contacts
        image: registry.example.com/contacts:1.8.2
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
                  app.kubernetes.io/name: contacts
---
apiVersion: v1
kind: Service
metadata:
  name: contacts
  namespace: crm
spec:
  selector:
    app.kubernetes.io/name: contacts
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: contacts
  namespace: crm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: contacts
