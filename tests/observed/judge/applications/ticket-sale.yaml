apiVersion: v1
kind: Namespace
metadata:
  name: storefront
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: catalog
  namespace: storefront
  labels:
    app.kubernetes.io/name: catalog
spec:
  replicas: 6
  selector:
    matchLabels:
      app.kubernetes.io/name: catalog
  template:
    metadata:
      labels:
        app.kubernetes.io/name: catalog
    spec:
      containers:
      - name: catalog
        image: registry.example.com/catalog:1.8.2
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
            cpu: 300m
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
                  app.kubernetes.io/name: catalog
---
apiVersion: v1
kind: Service
metadata:
  name: catalog
  namespace: storefront
spec:
  selector:
    app.kubernetes.io/name: catalog
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: catalog
  namespace: storefront
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: catalog
  minReplicas: 3
  maxReplicas: 8
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 70
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: catalog
  namespace: storefront
spec:
  minAvailable: 80%
  selector:
    matchLabels:
      app.kubernetes.io/name: catalog
---
apiVersion: v1
kind: Namespace
metadata:
  name: payments
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: payments-compute
  namespace: payments
spec:
  hard:
    requests.cpu: '4'
    limits.memory: 6Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: checkout
  namespace: payments
  labels:
    app.kubernetes.io/name: checkout
spec:
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: checkout
  template:
    metadata:
      labels:
        app.kubernetes.io/name: checkout
    spec:
      containers:
      - name: checkout
        image: registry.example.com/checkout:1.8.2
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
            cpu: 250m
            memory: 512Mi
          limits:
            memory: 1Gi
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
                  app.kubernetes.io/name: checkout
---
apiVersion: v1
kind: Service
metadata:
  name: checkout
  namespace: payments
spec:
  selector:
    app.kubernetes.io/name: checkout
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: checkout
  namespace: payments
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: checkout
  minReplicas: 2
  maxReplicas: 6
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 70
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: checkout
  namespace: payments
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: checkout
