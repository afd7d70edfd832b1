manifests: queue.yaml
scope: {kubernetes_version: "1.36"}
overlaps: on
