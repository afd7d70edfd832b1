- kind: Cache.example.org
  workloads:
  - name: $(name)-cache
    replicas: $(spec.size|1)
    highlyAvailable: {spec.size: 2}
    labels: {cache: $(name)}
    ports: {client: 6379}
    failover: 15
  services:
  - {name: $(name), port: 6379, leader: true}
