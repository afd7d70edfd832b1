# A small cluster as `kubectl get` prints it, with only the fields that matter.
apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Node
  metadata: {name: main-1, labels: {pool: main}}
  status:
    allocatable: {cpu: "4", memory: 32Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]
- apiVersion: v1
  kind: Node
  metadata: {name: main-2, labels: {pool: main}}
  status:
    allocatable: {cpu: "4", memory: 32Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]
- apiVersion: v1
  kind: Node
  metadata: {name: batch-1, labels: {pool: batch}}
  status:
    allocatable: {cpu: "8", memory: 32Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]
- apiVersion: v1
  kind: Node
  metadata: {name: batch-2, labels: {pool: batch}}
  status:
    allocatable: {cpu: "8", memory: 32Gi, pods: "110"}
    conditions: [{type: Ready, status: "True"}]

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web, namespace: shop}
  spec:
    replicas: 2
    selector: {matchLabels: {app: web}}
    template:
      metadata: {labels: {app: web}}
      spec:
        nodeSelector: {pool: main}
        containers: [{name: web, image: example.com/web:1, resources: {requests: {cpu: 1}}}]
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-6c9f-a
    namespace: shop
    labels: {app: web, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-6c9f, controller: true}]
  spec:
    nodeName: main-1
    nodeSelector: {pool: main}
    containers: [{name: web, image: example.com/web:1, resources: {requests: {cpu: 1}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-6c9f-b
    namespace: shop
    labels: {app: web, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-6c9f, controller: true}]
  spec:
    nodeName: main-2
    nodeSelector: {pool: main}
    containers: [{name: web, image: example.com/web:1, resources: {requests: {cpu: 1}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: encode, namespace: shop}
  spec:
    replicas: 2
    selector: {matchLabels: {app: encode}}
    template:
      metadata: {labels: {app: encode}}
      spec:
        nodeSelector: {pool: batch}
        containers: [{name: encode, image: example.com/encode:1, resources: {requests: {cpu: 3}}}]
- apiVersion: v1
  kind: Pod
  metadata:
    name: encode-6c9f-a
    namespace: shop
    labels: {app: encode, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: encode-6c9f, controller: true}]
  spec:
    nodeName: batch-1
    nodeSelector: {pool: batch}
    containers: [{name: encode, image: example.com/encode:1, resources: {requests: {cpu: 3}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: encode-6c9f-b
    namespace: shop
    labels: {app: encode, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: encode-6c9f, controller: true}]
  spec:
    nodeName: batch-2
    nodeSelector: {pool: batch}
    containers: [{name: encode, image: example.com/encode:1, resources: {requests: {cpu: 3}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: index, namespace: shop}
  spec:
    replicas: 2
    selector: {matchLabels: {app: index}}
    template:
      metadata: {labels: {app: index}}
      spec:
        nodeSelector: {pool: batch}
        containers: [{name: index, image: example.com/index:1, resources: {requests: {cpu: 2}}}]
- apiVersion: v1
  kind: Pod
  metadata:
    name: index-6c9f-a
    namespace: shop
    labels: {app: index, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: index-6c9f, controller: true}]
  spec:
    nodeName: batch-1
    nodeSelector: {pool: batch}
    containers: [{name: index, image: example.com/index:1, resources: {requests: {cpu: 2}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
- apiVersion: v1
  kind: Pod
  metadata:
    name: index-6c9f-b
    namespace: shop
    labels: {app: index, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: index-6c9f, controller: true}]
  spec:
    nodeName: batch-2
    nodeSelector: {pool: batch}
    containers: [{name: index, image: example.com/index:1, resources: {requests: {cpu: 2}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}

- apiVersion: v1
  kind: Pod
  metadata:
    name: metrics-6c9f-a
    namespace: monitoring
    labels: {app: metrics, pod-template-hash: 6c9f}
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: metrics-6c9f, controller: true}]
  spec:
    nodeName: batch-2
    nodeSelector: {pool: batch}
    containers: [{name: metrics, image: example.com/metrics:1, resources: {requests: {cpu: 1500m}}}]
  status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
