---
apiVersion: v1
kind: ConfigMap
metadata: {"name": "settings", "namespace": "apps"}
data: {"colour": "blue"}
