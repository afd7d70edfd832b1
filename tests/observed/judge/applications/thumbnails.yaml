apiVersion: v1
kind: Namespace
metadata:
  name: media
---
apiVersion: v1
kind: ResourceQuota
metadata:
  name: media-compute
  namespace: media
spec:
  hard:
    requests.cpu: '4'
    requests.memory: 8Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: resizer
  namespace: media
  labels:
    app.kubernetes.io/name: resizer
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: resizer
  template:
    metadata:
      labels:
        app.kubernetes.io/name: resizer
    spec:
      containers:
      - name: resizer
        image: registry.example.com/resizer:1.8.2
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
            cpu: 500m
            memory: 512Mi
          limits:
            memory: 512Mi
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
                  app.kubernetes.io/name: resizer
---
apiVersion: v1
kind: Service
metadata:
  name: resizer
  namespace: media
spec:
  selector:
    app.kubernetes.io/name: resizer
  ports:
  - name: main
    port: 8080
    targetPort: main
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: resizer
  namespace: media
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: resizer
  minReplicas: 2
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
  name: resizer
  namespace: media
spec:
  maxUnavailable: 10%
  selector:
    matchLabels:
      app.kubernetes.io/name: resizer
