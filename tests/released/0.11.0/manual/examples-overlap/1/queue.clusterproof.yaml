manifests: queue.yaml
overlaps: on
