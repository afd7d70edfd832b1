# defaults
web:
  replicas: 1
