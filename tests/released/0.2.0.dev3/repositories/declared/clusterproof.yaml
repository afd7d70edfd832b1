# Every key of docs/repositories.md in 0.2.0.dev3.
sources:
  - k8s/shared/
exclude: k8s/shared/debug.yaml
drill: {events: [container-crash], accept: ["any<=for good"]}
environments:
  production:
    sources:
      - kustomization: apps/*/overlays/prod
        namespace: apps
      - path: k8s/loose/queue.manifest
        namespace: jobs
    exclude: ["*/preview-*", Deployment/lab/scratch, Service/lab/scratch]
    nodes: nodes.yaml
    drill: {twice: [Deployment/cart]}
  staging:
    sources: k8s/staging/
    cluster: kind.yaml
    needs: {Deployment/beta: {cart: requests}}
    accept: ["beta: replicas-converge until 2099-12-31 because it is a test"]
    scope: {startup: 5s}
    drill: {kinds: kinds.yaml, once: [Deployment/cart]}
  charts:
    sources:
      - chart: charts/web
        values: [config/prod.yaml]
        set: {image.tag: v1}
      - chart: charts/web
        release: second
        namespace: shop
        values: config/prod.yaml
        set: [replicas=2]
  commands:
    sources:
      - command: touch ran && cat scripts/printed.txt
        namespace: tools
  remote:
    sources:
      - {chart: cache, repository: "https://charts.example.invalid", version: 1.2.3}
  checked:
    manifests: k8s/staging/beta.yaml
    exclude: [k8s/shared]
    namespace: default
    scope: {workers: 1}
    faults: {stop-control-plane: 0, crash-container: 0}
    actions: [{scale: deployment/beta, replicas: 1..2}]
    properties: [replicas-converge]
    bounds: {seconds: 60}
    reductions: on
    undetermined: allow
