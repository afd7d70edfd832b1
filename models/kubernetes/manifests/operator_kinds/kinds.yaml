# What operators make of custom objects, with their default settings. A file for --kinds has the same format.
#
# An entry has `kind` with its API group, and lists its parts under `workloads`, `services` and `budgets`. Optional:
#   source                where the facts come from
#   related               other objects, as in class: [GatewayClass.gateway.networking.k8s.io, $(spec.gatewayClassName)]
#   when, namespace       the condition under which its parts are made, and where; default: beside the custom object
# Any part:
#   name                  the name of the object that is made
#   when, unless          the conditions under which it is made, and under which it is not
#   each                  a list; the part is made for each `item`
# A workload:
#   kind, replicas        StatefulSet (the default) or Deployment; default: 1 replica
#   labels, moreLabels    the labels that identify its pods; any further labels
#   ports, resources      named ports, of which the first gets a readiness probe; requests and limits
#   preStop               a pause in seconds
#   volume, storageClass  a condition: each pod has a PersistentVolumeClaim; its class
#   quorum, quorumGroup   a condition: a majority must run; workloads with the same group vote together
#   stopped               a condition: it has no pods
#   unread, otherPods     conditions on one field each, of which one suffices: the replicas are uncertain; further
#                         pods are not drilled
#   failover              the time until a lost leader is replaced, such as 15 or 2m; a list is added up
#   apart, spread         the operator's anti-affinity (key, required, when); the topology keys of its soft spread.
#                         `requiredBy` in `apart` has the field and value that a fix may propose to make it required
#   pod                   one or several mappings that supply affinity, nodeSelector, priorityClassName, tolerations
#                         and topologySpreadConstraints; they override `apart` and `spread`
#   highlyAvailable       the field and value that a fix may propose for more instances. No fix edits what the
#                         operator makes, because the operator would undo that
# A Service has `port` (one or several) and `leader` (whether it selects only the leader). A budget has `minAvailable`
# or `maxUnavailable`. Both may have a `selector`; default: the labels of the first workload.
#
# $(spec.size|1) expands to the first alternative that has a value. A path begins with name, metadata, spec, item or a
# related object. A key with dots goes in brackets, and a name selects an item of a list, as in
# $(metadata.labels[example.org/team]) and $(spec.containers.main.resources). Services and budgets may also read the
# numbers made.pods and made.voters. A condition is a single value, or a comparison A == B with ==, !=, <, <=, >, >= or
# in. A list of conditions holds if all of them hold.

- kind: Cluster.postgresql.cnpg.io
  source: cloudnative-pg/cloudnative-pg, pkg/specs
  workloads:
  - name: $(name)
    replicas: $(spec.instances|1)
    highlyAvailable: {spec.instances: 2}
    stopped: $(metadata.annotations[cnpg.io/hibernation])
    labels: {cnpg.io/cluster: $(name)}
    moreLabels: [$(spec.inheritedMetadata.labels), {cnpg.io/podRole: instance}]
    ports: {postgresql: 5432, metrics: 9187}
    volume: true
    storageClass: $(spec.storage.storageClass|spec.storage.pvcTemplate.storageClassName)
    # The operator acts once the pod is not ready, which for a lost node takes 50 seconds.
    failover: [60, $(spec.failoverDelay|0)]
    resources: $(spec.resources)
    apart:
      when: $(spec.affinity.enablePodAntiAffinity|true)
      key: $(spec.affinity.topologyKey|kubernetes.io/hostname)
      required: $(spec.affinity.podAntiAffinityType) == required
      requiredBy: {spec.affinity.podAntiAffinityType: required}
    pod:
      affinity: {nodeAffinity: $(spec.affinity.nodeAffinity)}
      nodeSelector: $(spec.affinity.nodeSelector)
      tolerations: $(spec.affinity.tolerations)
      topologySpreadConstraints: $(spec.topologySpreadConstraints)
      priorityClassName: $(spec.priorityClassName)
  services:
  - {name: $(name)-rw, port: 5432, leader: true}
  - {name: $(name)-r, port: 5432, unless: r in $(spec.managed.services.disabledDefaultServices)}
  # The primary is never evicted. With a replica, the operator switches over first. In a maintenance window that keeps
  # the volumes, replicas and a single instance have no budget: internal/controller/cluster_create.go
  budgets:
  - name: $(name)-primary
    minAvailable: 1
    when: [$(spec.enablePDB|true), $(made.pods) < 3]
    unless: [$(spec.nodeMaintenanceWindow.inProgress|false), $(spec.nodeMaintenanceWindow.reusePVC|true), $(made.pods) == 1]
  - name: $(name)
    maxUnavailable: 1
    when: [$(spec.enablePDB|true), $(made.pods) > 2]
    unless: [$(spec.nodeMaintenanceWindow.inProgress|false), $(spec.nodeMaintenanceWindow.reusePVC|true)]
  - name: $(name)-primary
    minAvailable: 1
    when:
    - $(spec.enablePDB|true)
    - $(made.pods) > 2
    - $(spec.nodeMaintenanceWindow.inProgress|false)
    - $(spec.nodeMaintenanceWindow.reusePVC|true)

- kind: postgresql.acid.zalan.do
  source: zalando/postgres-operator, pkg/util/config/config.go and pkg/cluster/pod.go
  workloads:
  - name: $(name)
    replicas: $(spec.numberOfInstances|1)
    highlyAvailable: {spec.numberOfInstances: 2}
    otherPods: [$(spec.enableConnectionPooler|spec.connectionPooler), $(spec.enableReplicaConnectionPooler)]
    labels: {application: spilo, cluster-name: $(name)}
    ports: {postgresql: 5432}
    volume: true
    storageClass: $(spec.volume.storageClass)
    failover: $(spec.patroni.ttl|30)
    resources: $(spec.resources)
    pod:
      affinity: {nodeAffinity: $(spec.nodeAffinity)}
      tolerations: $(spec.tolerations)
      topologySpreadConstraints: $(spec.topologySpreadConstraints)
      priorityClassName: $(spec.podPriorityClassName)
  services:
  - {name: $(name), port: 5432, leader: true}
  # The operator moves the primary off a cordoned node itself, also if it is the only pod.
  budgets:
  - {name: postgres-$(name)-pdb, minAvailable: 1, when: $(spec.numberOfInstances|1) > 1}

- kind: PostgresCluster.postgres-operator.crunchydata.com
  source: CrunchyData/postgres-operator, internal/controller/postgrescluster
  workloads:
  - each: $(spec.instances)
    name: $(name)-$(item.name|00)
    replicas: $(item.replicas|1)
    stopped: $(spec.shutdown)
    otherPods: $(spec.proxy.pgBouncer|none) != none
    labels:
      postgres-operator.crunchydata.com/cluster: $(name)
      postgres-operator.crunchydata.com/data: postgres
    moreLabels: {postgres-operator.crunchydata.com/instance-set: $(item.name|00)}
    ports: {postgres: 5432}
    volume: true
    storageClass: $(item.dataVolumeClaimSpec.storageClassName)
    failover: $(spec.patroni.leaderLeaseDurationSeconds|30)
    resources: $(item.resources)
    spread: [kubernetes.io/hostname, topology.kubernetes.io/zone]
    pod: $(item)
  services:
  - {name: $(name)-primary, port: 5432, leader: true}
  budgets:
  - each: $(spec.instances)
    name: $(name)-set-$(item.name|00)
    when: $(item.replicas|1) > 1
    minAvailable: $(item.minAvailable|1)
    selector:
      postgres-operator.crunchydata.com/cluster: $(name)
      postgres-operator.crunchydata.com/instance-set: $(item.name|00)

- kind: Kafka.kafka.strimzi.io
  source: strimzi/strimzi-kafka-operator, cluster-operator/src/main/java/io/strimzi/operator/cluster/model
  workloads:
  - name: $(name)-kafka  # without node pools
    when: $(spec.kafka.replicas)
    unless: $(metadata.annotations[strimzi.io/node-pools]) == enabled
    replicas: $(spec.kafka.replicas)
    labels: {strimzi.io/name: $(name)-kafka}
    moreLabels: {strimzi.io/cluster: $(name), strimzi.io/broker-role: "true"}
    ports: {tcp-clients: 9092}
    volume: $(spec.kafka.storage.type) != ephemeral
    storageClass: $(spec.kafka.storage.class)
    resources: $(spec.kafka.resources)
    pod: $(spec.kafka.template.pod)
  - name: $(name)-zookeeper
    when: $(spec.zookeeper.replicas)
    replicas: $(spec.zookeeper.replicas)
    labels: {strimzi.io/name: $(name)-zookeeper}
    ports: {tcp-clients: 2181}
    volume: $(spec.zookeeper.storage.type) != ephemeral
    storageClass: $(spec.zookeeper.storage.class)
    quorum: true
    resources: $(spec.zookeeper.resources)
    pod: $(spec.zookeeper.template.pod)
  services:
  - {name: $(name)-kafka-bootstrap, port: 9092, selector: {strimzi.io/name: $(name)-kafka, strimzi.io/broker-role: "true"}}
  - {name: $(name)-zookeeper-client, port: 2181, selector: {strimzi.io/name: $(name)-zookeeper}, when: $(spec.zookeeper.replicas)}
  budgets:
  - name: $(name)-kafka
    maxUnavailable: $(spec.kafka.template.podDisruptionBudget.maxUnavailable|1)
    selector: {strimzi.io/name: $(name)-kafka}
  - name: $(name)-zookeeper
    when: $(spec.zookeeper.replicas)
    maxUnavailable: $(spec.zookeeper.template.podDisruptionBudget.maxUnavailable|1)
    selector: {strimzi.io/name: $(name)-zookeeper}

- kind: KafkaNodePool.kafka.strimzi.io
  source: strimzi/strimzi-kafka-operator, cluster-operator/src/main/java/io/strimzi/operator/cluster/model
  related:
    kafka: [Kafka.kafka.strimzi.io, "$(metadata.labels[strimzi.io/cluster])"]
  workloads:
  - name: $(metadata.labels[strimzi.io/cluster])-$(name)
    replicas: $(spec.replicas|1)
    labels:
      strimzi.io/name: $(metadata.labels[strimzi.io/cluster])-kafka
      strimzi.io/pool-name: $(name)
    moreLabels:
      strimzi.io/cluster: $(metadata.labels[strimzi.io/cluster])
      strimzi.io/broker-role: broker in $(spec.roles)
    ports: {tcp-clients: 9092}
    volume: $(spec.storage.type) != ephemeral
    storageClass: $(spec.storage.class)
    quorum: controller in $(spec.roles)
    quorumGroup: $(metadata.labels[strimzi.io/cluster])-kafka
    resources: $(spec.resources|kafka.spec.kafka.resources)
    pod: $(spec.template.pod|kafka.spec.kafka.template.pod)

- kind: Prometheus.monitoring.coreos.com
  source: prometheus-operator/prometheus-operator, pkg/prometheus/server
  workloads:
  - name: prometheus-$(name)
    replicas: $(spec.replicas|1)
    highlyAvailable: {spec.replicas: 2}
    unread: [$(spec.shards) > 1, $(spec.paused)]
    labels: {app.kubernetes.io/name: prometheus, prometheus: $(name)}
    moreLabels:
    - {app.kubernetes.io/instance: $(name), app.kubernetes.io/managed-by: prometheus-operator, operator.prometheus.io/name: $(name)}
    - $(spec.podMetadata.labels)
    ports: {$(spec.portName|web): 9090, reloader-web: 8080, grpc: 10901, http: 10902}
    volume: $(spec.storage.volumeClaimTemplate)
    storageClass: $(spec.storage.volumeClaimTemplate.spec.storageClassName)
    resources: $(spec.resources)
    pod: $(spec)
  services:
  - {name: prometheus-operated, port: 9090, selector: {app.kubernetes.io/name: prometheus}, unless: $(spec.serviceName)}

- kind: Alertmanager.monitoring.coreos.com
  source: prometheus-operator/prometheus-operator, pkg/alertmanager
  workloads:
  - name: alertmanager-$(name)
    replicas: $(spec.replicas|1)
    highlyAvailable: {spec.replicas: 2}
    unread: $(spec.paused)
    labels: {app.kubernetes.io/name: alertmanager, alertmanager: $(name)}
    moreLabels:
    - {app.kubernetes.io/instance: $(name), app.kubernetes.io/managed-by: prometheus-operator}
    - $(spec.podMetadata.labels)
    ports: {$(spec.portName|web): 9093, reloader-web: 8080}
    volume: $(spec.storage.volumeClaimTemplate)
    storageClass: $(spec.storage.volumeClaimTemplate.spec.storageClassName)
    resources: $(spec.resources)
    pod: $(spec)
  services:
  - {name: alertmanager-operated, port: 9093, selector: {app.kubernetes.io/name: alertmanager}, unless: $(spec.serviceName)}

- kind: RabbitmqCluster.rabbitmq.com
  source: rabbitmq/cluster-operator, internal/resource/statefulset.go
  workloads:
  - name: $(name)-server
    replicas: $(spec.override.statefulSet.spec.replicas|spec.replicas|1)
    labels: {app.kubernetes.io/name: $(name), app.kubernetes.io/component: rabbitmq}
    moreLabels: [$(spec.override.statefulSet.spec.template.metadata.labels), {app.kubernetes.io/part-of: rabbitmq}]
    ports: {amqp: 5672, management: 15672, prometheus: 15692}
    volume: $(spec.persistence.storage) != 0
    storageClass: $(spec.persistence.storageClassName)
    quorum: true
    resources:
      requests:
        cpu: $(spec.override.statefulSet.spec.template.spec.containers.rabbitmq.resources.requests.cpu|spec.resources.requests.cpu|1)
        memory: $(spec.override.statefulSet.spec.template.spec.containers.rabbitmq.resources.requests.memory|spec.resources.requests.memory|2Gi)
    spread: [topology.kubernetes.io/zone]
    pod: [$(spec), $(spec.override.statefulSet.spec.template.spec)]
  services:
  - {name: $(name), port: 5672}

- kind: Elasticsearch.elasticsearch.k8s.elastic.co
  source: elastic/cloud-on-k8s, pkg/controller/elasticsearch (nodespec, pdb)
  workloads:
  - each: $(spec.nodeSets)
    name: $(name)-es-$(item.name)
    replicas: $(item.count|1)
    labels: {elasticsearch.k8s.elastic.co/cluster-name: $(name)}
    moreLabels:
    - $(item.podTemplate.metadata.labels)
    - {common.k8s.elastic.co/type: elasticsearch, elasticsearch.k8s.elastic.co/statefulset-name: $(name)-es-$(item.name)}
    ports: {https: 9200}
    volume: true
    quorum: master in $(item.config[node.roles]|item.config.node.roles|master)
    quorumGroup: $(name)-es
    resources:
      requests:  # a limit alone is also the request
        cpu: $(item.podTemplate.spec.containers.elasticsearch.resources.requests.cpu|item.podTemplate.spec.containers.elasticsearch.resources.limits.cpu)
        memory: $(item.podTemplate.spec.containers.elasticsearch.resources.requests.memory|item.podTemplate.spec.containers.elasticsearch.resources.limits.memory|2Gi)
    apart: {key: kubernetes.io/hostname}
    pod: $(item.podTemplate.spec)
  services:
  - {name: $(name)-es-http, port: 9200}
  # The default budget lets no pod go if one of several nodes is the only master: pdb/reconcile_default.go
  # An empty podDisruptionBudget switches it off.
  budgets:
  - name: $(name)-es-default
    maxUnavailable: 1
    when: $(spec.podDisruptionBudget|default) == default
    unless: [$(made.voters) == 1, $(made.pods) > 1]
  - name: $(name)-es-default
    maxUnavailable: 0
    when: [$(spec.podDisruptionBudget|default) == default, $(made.voters) == 1, $(made.pods) > 1]
  - name: $(name)-es-default
    when: $(spec.podDisruptionBudget.spec)
    minAvailable: $(spec.podDisruptionBudget.spec.minAvailable)
    maxUnavailable: $(spec.podDisruptionBudget.spec.maxUnavailable)

- kind: Keycloak.k8s.keycloak.org
  source: keycloak/keycloak, operator/src/main/java/org/keycloak/operator
  workloads:
  - name: $(name)
    replicas: $(spec.instances|1)
    highlyAvailable: {spec.instances: 2}
    labels: {app: keycloak, app.kubernetes.io/instance: $(name)}
    moreLabels: {app.kubernetes.io/managed-by: keycloak-operator, app.kubernetes.io/component: server}
    ports: {http: 8080, https: 8443, management: 9000}
    resources: $(spec.resources)
    pod: $(spec.scheduling)
  services:
  - {name: $(name)-service, port: [8080, 8443]}

- kind: Gateway.gateway.networking.k8s.io
  source: envoyproxy/gateway, api/v1alpha1 and internal/infrastructure/kubernetes
  related:
    class: [GatewayClass.gateway.networking.k8s.io, $(spec.gatewayClassName)]
    proxy: [EnvoyProxy.gateway.envoyproxy.io, $(spec.infrastructure.parametersRef.name|class.spec.parametersRef.name)]
    shared: [EnvoyProxy.gateway.envoyproxy.io, $(class.spec.parametersRef.name)]
  when:
  - $(class.spec.controllerName) == gateway.envoyproxy.io/gatewayclass-controller
  - $(shared.spec.mergeGateways) != true
  namespace: $(class.spec.parametersRef.namespace|envoy-gateway-system)  # that of the controller
  workloads:
  - &envoy
    name: envoy-$(metadata.namespace|default)-$(name)
    kind: Deployment
    when: $(proxy.spec.provider.kubernetes.envoyDaemonSet|none) == none
    replicas: $(proxy.spec.provider.kubernetes.envoyHpa.minReplicas|proxy.spec.provider.kubernetes.envoyDeployment.replicas|1)
    unread:
    - $(proxy.spec.provider.kubernetes.envoyDeployment.patch)
    - $(proxy.spec.provider.kubernetes.envoyHpa.patch)
    labels:
      gateway.envoyproxy.io/owning-gateway-name: $(name)
      gateway.envoyproxy.io/owning-gateway-namespace: $(metadata.namespace|default)
    ports: {http: 10080}
    preStop: 5  # it drains for 10 seconds, but fails its readiness probe, which has a period of 5
    resources:
      requests:
        cpu: $(proxy.spec.provider.kubernetes.envoyDeployment.container.resources.requests.cpu|100m)
        memory: $(proxy.spec.provider.kubernetes.envoyDeployment.container.resources.requests.memory|512Mi)
    pod: $(proxy.spec.provider.kubernetes.envoyDeployment.pod)
  services:
  - &envoy-service {name: envoy-$(metadata.namespace|default)-$(name), port: 10080, when: $(proxy.spec.provider.kubernetes.envoyDaemonSet|none) == none}
  budgets:
  - &envoy-budget
    name: envoy-$(metadata.namespace|default)-$(name)
    when: $(proxy.spec.provider.kubernetes.envoyPDB)
    minAvailable: $(proxy.spec.provider.kubernetes.envoyPDB.minAvailable)
    maxUnavailable: $(proxy.spec.provider.kubernetes.envoyPDB.maxUnavailable)

# With mergeGateways, all Gateways of a class share one proxy.
- kind: GatewayClass.gateway.networking.k8s.io
  source: envoyproxy/gateway, internal/gatewayapi/translator.go
  related:
    proxy: [EnvoyProxy.gateway.envoyproxy.io, $(spec.parametersRef.name)]
  when:
  - $(spec.controllerName) == gateway.envoyproxy.io/gatewayclass-controller
  - $(proxy.spec.mergeGateways)
  namespace: $(spec.parametersRef.namespace|envoy-gateway-system)
  workloads:
  - {<<: *envoy, name: envoy-$(name), labels: {gateway.envoyproxy.io/owning-gatewayclass: $(name)}}
  services:
  - {<<: *envoy-service, name: envoy-$(name)}
  budgets:
  - {<<: *envoy-budget, name: envoy-$(name)}
