# yaml-language-server: $schema=clusterproof.schema.json
manifests: k8s/web.yaml
faults: {stop-control-plane: 0, crash-container: 1}
actions: [{scale: deployment/web, replicas: 1..2}]
properties: [replicas-converge]
