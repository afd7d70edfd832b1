replicas: 3
maxUnavailable: 1
