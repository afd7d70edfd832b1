# Every key that is new in 0.2.0.dev2. It lies in the working folder, from which 0.2.0.dev2 reads `kinds`.
manifests: [manifests/shop.yaml, kinds/objects.yaml]
nodes: manifests/nodes.yaml
needs:
  Deployment/web:
    cart: requests, start
    sessions: nothing
drill:
  events: [container-crash]
  kinds: kinds/kinds.yaml
  twice: [Deployment/cart]
  accept: ["any<=for good", "shop.example.com: container-crash<=for good"]
