# A small cluster as `kubectl get` prints it, with only the fields that matter.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: node-1}
  status:
    allocatable: {cpu: "4", memory: 16Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]
- apiVersion: v1
  kind: Node
  metadata: {name: node-2}
  status:
    allocatable: {cpu: "4", memory: 16Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]
- apiVersion: v1
  kind: Node
  metadata: {name: node-3}
  status:
    allocatable: {cpu: "4", memory: 16Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web}
  spec:
    replicas: 3
    selector: {matchLabels: {app: web}}
    template:
      metadata: {labels: {app: web}}
      spec:
        containers: [{name: web, image: example.com/web:1, readinessProbe: {tcpSocket: {port: 80}}}]
  status: {replicas: 3, readyReplicas: 3}
- apiVersion: v1
  kind: Service
  metadata: {name: web}
  spec: {selector: {app: web}, ports: [{port: 80}]}
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: {name: web}
  spec: {selector: {matchLabels: {app: web}}, maxUnavailable: 1}
  status: {currentHealthy: 3, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 1}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-6c9f-a
    labels: {app: web, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-6c9f, controller: true}]
  spec:
    nodeName: node-1
    containers: [{name: web, image: example.com/web:1}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-6c9f-b
    labels: {app: web, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-6c9f, controller: true}]
  spec:
    nodeName: node-1
    containers: [{name: web, image: example.com/web:1}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-6c9f-c
    labels: {app: web, pod-template-hash: 6c9f}
    finalizers: [example.com/deregister]
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-6c9f, controller: true}]
  spec:
    nodeName: node-3
    containers: [{name: web, image: example.com/web:1}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}

- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db}
  spec:
    replicas: 2
    selector: {matchLabels: {app: db}}
    template:
      metadata: {labels: {app: db}}
      spec:
        containers: [{name: db, image: example.com/db:1, readinessProbe: {tcpSocket: {port: 80}}}]
  status: {replicas: 2, readyReplicas: 1}
- apiVersion: v1
  kind: Service
  metadata: {name: db}
  spec: {selector: {app: db}, ports: [{port: 80}]}
- apiVersion: policy/v1
  kind: PodDisruptionBudget
  metadata: {name: db}
  spec: {selector: {matchLabels: {app: db}}, maxUnavailable: 1}
  status: {currentHealthy: 1, desiredHealthy: 1, expectedPods: 2, disruptionsAllowed: 0}
- apiVersion: v1
  kind: Pod
  metadata:
    name: db-0
    labels: {app: db}
    ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, controller: true}]
  spec:
    nodeName: node-2
    containers: [{name: db, image: example.com/db:1}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: db-1
    labels: {app: db}
    ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, controller: true}]
  spec:
    nodeName: node-3
    containers: [{name: db, image: example.com/db:1}]
  status:
    phase: Running
    conditions: [{type: Ready, status: "False"}]
    containerStatuses: [{name: db, state: {waiting: {reason: CrashLoopBackOff}}}]

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: mail}
  spec:
    replicas: 1
    selector: {matchLabels: {app: mail}}
    template:
      metadata: {labels: {app: mail}}
      spec:
        containers: [{name: mail, image: example.com/mail:1, readinessProbe: {tcpSocket: {port: 80}}}]
  status: {replicas: 1, readyReplicas: 1}
- apiVersion: v1
  kind: Service
  metadata: {name: mail}
  spec: {selector: {app: mail}, ports: [{port: 80}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: mail-6c9f-a
    labels: {app: mail, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: mail-6c9f, controller: true}]
  spec:
    nodeName: node-2
    containers: [{name: mail, image: example.com/mail:1}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
