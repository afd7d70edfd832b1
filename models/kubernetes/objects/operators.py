"""The kinds for whose objects an operator makes pods."""

OTHERS_WITH_PODS = {
    "": ("ReplicationController",),
    "acid.zalan.do": ("postgresql",),
    "apps.kruise.io": ("CloneSet",),
    "apps.openshift.io": ("DeploymentConfig",),
    "argoproj.io": ("Rollout",),
    "elasticsearch.k8s.elastic.co": ("Elasticsearch",),
    "kafka.strimzi.io": ("Kafka", "KafkaConnect"),
    "kibana.k8s.elastic.co": ("Kibana",),
    "monitoring.coreos.com": ("Alertmanager", "Prometheus"),
    "mongodbcommunity.mongodb.com": ("MongoDBCommunity",),
    "mysql.oracle.com": ("InnoDBCluster",),
    "postgresql.cnpg.io": ("Cluster",),
    "rabbitmq.com": ("RabbitmqCluster",),
    "serving.knative.dev": ("Service",),
}
"""Kinds that run pods, by API group, and that the model does not know."""
