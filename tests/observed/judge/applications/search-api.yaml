apiVersion: v1
kind: Namespace
metadata:
  name: search
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: query
  namespace: search
  labels:
    app.kubernetes.io/name: query
spec:
  replicas: 1
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: query
  template:
    metadata:
      labels:
        app.kubernetes.io/name: query
    spec:
      containers:
      - name: query
        image: registry.example.com/query:1.8.2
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
            cpu: 900m
            memory: 2Gi
          limits:
            memory: 2Gi
        lifecycle:
          preStop:
            sleep:
              seconds: 5
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
        nodeTaintsPolicy: Honor
        matchLabelKeys:
        - pod-template-hash
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: query
---
apiVersion: v1
kind: Service
metadata:
  name: query
  namespace: search
spec:
  selector:
    app.kubernetes.io/name: query
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: query
  namespace: search
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: query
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
  name: query
  namespace: search
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: query
