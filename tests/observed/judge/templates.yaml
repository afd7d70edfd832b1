# The workloads from which applications are drawn. The objects of a template have the same name.
---
# A web server as `helm create` writes it, without requests.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: web}}
  template:
    metadata: {labels: {app.kubernetes.io/name: web}}
    spec:
      containers:
        - name: web
          image: example.com/web:1.0
          ports: [{name: main, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          livenessProbe: {httpGet: {path: /live, port: main}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app.kubernetes.io/name: web}, ports: [{port: 8080, targetPort: main}]}
---
# A backend with a budget, a preference for different workers, and a sidecar.
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: api}}
  template:
    metadata: {labels: {app.kubernetes.io/name: api}}
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: api}}
      initContainers:
        - name: proxy
          image: example.com/proxy:1.0
          restartPolicy: Always
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 128Mi}}
      containers:
        - name: api
          image: example.com/api:1.0
          ports: [{name: main, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 512Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec: {selector: {app.kubernetes.io/name: api}, ports: [{port: 8080, targetPort: main}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: api}
spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/name: api}}}
---
# A proxy that never goes below its replicas, and lets its connections end.
apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway}
spec:
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}
  selector: {matchLabels: {app.kubernetes.io/name: gateway}}
  template:
    metadata: {labels: {app.kubernetes.io/name: gateway}}
    spec:
      terminationGracePeriodSeconds: 60
      nodeSelector: {kubernetes.io/os: linux}
      containers:
        - name: gateway
          image: example.com/gateway:1.0
          ports: [{name: main, containerPort: 8443}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 128Mi}}
          lifecycle: {preStop: {sleep: {seconds: 5}}}
---
apiVersion: v1
kind: Service
metadata: {name: gateway}
spec: {selector: {app.kubernetes.io/name: gateway}, ports: [{port: 8443, targetPort: main}]}
---
# A reader of a queue without a Service or a probe. Its limits are also its requests.
apiVersion: apps/v1
kind: Deployment
metadata: {name: consumer}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: consumer}}
  template:
    metadata: {labels: {app.kubernetes.io/name: consumer}}
    spec:
      volumes: [{name: data, emptyDir: {}}]
      containers:
        - name: consumer
          image: example.com/consumer:1.0
          resources: {limits: {cpu: 500m, memory: 1Gi}}
          volumeMounts: [{name: data, mountPath: /data}]
---
# An application whose init container needs more than it does itself.
apiVersion: apps/v1
kind: Deployment
metadata: {name: portal}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: portal}}
  template:
    metadata: {labels: {app.kubernetes.io/name: portal}}
    spec:
      volumes: [{name: data, configMap: {name: portal}}]
      initContainers:
        - name: assets
          image: example.com/assets:1.0
          resources: {requests: {cpu: 750m, memory: 512Mi}, limits: {memory: 512Mi}}
      containers:
        - name: portal
          image: example.com/portal:1.0
          ports: [{name: main, containerPort: 3000}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 200m, memory: 256Mi}, limits: {memory: 256Mi}}
          startupProbe: {httpGet: {path: /ready, port: main}, failureThreshold: 30}
          volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: Service
metadata: {name: portal}
spec: {selector: {app.kubernetes.io/name: portal}, ports: [{port: 3000, targetPort: main}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: portal}
data: {theme: light}
---
# A controller with an exporter of metrics.
apiVersion: apps/v1
kind: Deployment
metadata: {name: controller}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: controller}}
  template:
    metadata: {labels: {app.kubernetes.io/name: controller}}
    spec:
      terminationGracePeriodSeconds: 10
      securityContext: {runAsNonRoot: true}
      containers:
        - name: controller
          image: example.com/controller:1.0
          ports: [{name: main, containerPort: 8081}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 128Mi}}
        - name: metrics
          image: example.com/metrics:1.0
          resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 64Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: controller}
spec: {selector: {app.kubernetes.io/name: controller}, ports: [{port: 8081, targetPort: main}]}
---
# A single pod with a disk. The draw leaves it at one replica.
apiVersion: apps/v1
kind: Deployment
metadata: {name: wiki}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: wiki}}
  template:
    metadata: {labels: {app.kubernetes.io/name: wiki}}
    spec:
      volumes: [{name: data, persistentVolumeClaim: {claimName: wiki}}]
      containers:
        - name: wiki
          image: example.com/wiki:1.0
          ports: [{name: main, containerPort: 3000}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 512Mi}}
          volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: Service
metadata: {name: wiki}
spec: {selector: {app.kubernetes.io/name: wiki}, ports: [{port: 3000, targetPort: main}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: wiki}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
---
# A database whose pods start in order.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: database}
spec:
  serviceName: database
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
  selector: {matchLabels: {app.kubernetes.io/name: database}}
  template:
    metadata: {labels: {app.kubernetes.io/name: database}}
    spec:
      containers:
        - name: database
          image: example.com/database:1.0
          ports: [{name: main, containerPort: 5432}]
          readinessProbe: {tcpSocket: {port: main}}
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          volumeMounts: [{name: data, mountPath: /data}]
        - name: metrics
          image: example.com/metrics:1.0
          resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 64Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: database}
spec: {clusterIP: None, selector: {app.kubernetes.io/name: database}, ports: [{port: 5432, targetPort: main}]}
---
# A broker with disks, a budget and a preference for different workers.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: broker}
spec:
  serviceName: broker
  podManagementPolicy: Parallel
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
  selector: {matchLabels: {app.kubernetes.io/name: broker}}
  template:
    metadata: {labels: {app.kubernetes.io/name: broker}}
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: broker}}
      containers:
        - name: broker
          image: example.com/broker:1.0
          ports: [{name: main, containerPort: 9092}]
          readinessProbe: {tcpSocket: {port: main}}
          resources: {requests: {cpu: 500m, memory: 2Gi}, limits: {memory: 2Gi}}
          volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: Service
metadata: {name: broker}
spec: {clusterIP: None, selector: {app.kubernetes.io/name: broker}, ports: [{port: 9092, targetPort: main}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: broker}
spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/name: broker}}}
---
# A replicated store whose members must not share a worker.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: quorum}
spec:
  serviceName: quorum
  podManagementPolicy: Parallel
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
  selector: {matchLabels: {app.kubernetes.io/name: quorum}}
  template:
    metadata: {labels: {app.kubernetes.io/name: quorum}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {app.kubernetes.io/name: quorum}}
      containers:
        - name: quorum
          image: example.com/quorum:1.0
          ports: [{name: main, containerPort: 2379}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 256Mi}}
          volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: Service
metadata: {name: quorum}
spec: {clusterIP: None, selector: {app.kubernetes.io/name: quorum}, ports: [{port: 2379, targetPort: main}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: quorum}
spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/name: quorum}}}
---
# A cache with stable names and without disks.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache}
spec:
  serviceName: cache
  selector: {matchLabels: {app.kubernetes.io/name: cache}}
  template:
    metadata: {labels: {app.kubernetes.io/name: cache}}
    spec:
      containers:
        - name: cache
          image: example.com/cache:1.0
          ports: [{name: main, containerPort: 6379}]
          readinessProbe: {tcpSocket: {port: main}}
          resources: {requests: {cpu: 100m, memory: 1Gi}, limits: {memory: 1Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: cache}
spec: {clusterIP: None, selector: {app.kubernetes.io/name: cache}, ports: [{port: 6379, targetPort: main}]}
---
# A collector of the logs of each worker.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: logs}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: logs}}
  template:
    metadata: {labels: {app.kubernetes.io/name: logs}}
    spec:
      volumes: [{name: logs, hostPath: {path: /var/log}}]
      containers:
        - name: logs
          image: example.com/logs:1.0
          ports: [{name: main, containerPort: 2020}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
          resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 128Mi}}
          volumeMounts: [{name: logs, mountPath: /var/log, readOnly: true}]
---
# An exporter in the network of each worker.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: exporter}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: exporter}}
  template:
    metadata: {labels: {app.kubernetes.io/name: exporter}}
    spec:
      hostNetwork: true
      tolerations: [{operator: Exists, effect: NoSchedule}]
      containers:
        - name: exporter
          image: example.com/exporter:1.0
          ports: [{name: main, containerPort: 9100}]
          readinessProbe: {httpGet: {path: /ready, port: main}}
