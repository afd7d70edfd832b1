manifests: k8s/web.yaml
scope: {deployment/web.replicas: 3, workers: 2}
