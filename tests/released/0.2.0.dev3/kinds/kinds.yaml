# The keys and expressions of docs/operator-kinds.md that are new in 0.2.0.dev3.
- kind: Cache.example.org
  namespace: $(spec.home)
  workloads:
  - each: $(spec.pools)
    name: $(name)-$(item.name)
    unless: $(item.count) == 0
    replicas: $(item.count)
    labels: {cache: $(name), pool: $(item.name)}
    ports: {client: 6379}
    resources: $(spec.containers.main.resources)
    quorum: $(item.count) > 0
    quorumGroup: $(name)
    failover: [15, 1m]
    pod: [$(spec.pod), $(item.pod)]
  services:
  - {name: $(name), port: 6379, selector: {cache: $(name)}, when: $(made.pods) == 3}
  - {name: $(name)-never, port: 6379, selector: {cache: $(name)}, unless: $(made.voters) == 3}
