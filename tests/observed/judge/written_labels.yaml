# What a real control plane did. Only `python -m observed.judge --store` writes this.
applications:
  kyverno-three:
    digest: 49c8ec4a9bb2
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  kyverno-crowded:
    digest: 49c8ec4a9bb2
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
  kyverno-one:
    digest: 835ac2f14faa
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
  kyverno-guards-itself:
    digest: 783aa89dd406
    labels:
      Deployment/gate: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
      Deployment/web: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
  gatekeeper-three:
    digest: d38c5012dd96
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  gatekeeper-crowded:
    digest: d38c5012dd96
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
  gatekeeper-one:
    digest: a9b79a917565
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
  cert-manager:
    digest: de5a918f41ed
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  istio-one:
    digest: 09ee70208413
    labels:
      Deployment/gate: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
      Deployment/web: {rollout: recovered, worker-lost: recovered}
  istio-quota:
    digest: 91d0fda92d99
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
  condition-exempts:
    digest: 7e67923b1459
    labels:
      Deployment/gate: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  condition-of-kubelets:
    digest: 9e777d0351ed
    labels:
      Deployment/gate: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
      Deployment/web: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
  policy-on-workloads:
    digest: da2ff486989a
    labels:
      Deployment/gate: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  scaler-apart:
    digest: bccc155577f3
    labels:
      Deployment/web: {rollout: stuck, upgrade: recovered, worker-lost: stuck}
  scaler-quota:
    digest: fb84d5b0d7b9
    labels:
      Deployment/web: {rollout: stuck, upgrade: recovered, worker-lost: recovered}
  scaler-below-budget:
    digest: 4f720e7b5b2e
    labels:
      Deployment/web: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
  scaler-above-replicas:
    digest: 7549ad28d07c
    labels:
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  scaler-spread:
    digest: 81fb5bfe048b
    labels:
      Deployment/web: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
  job-stays:
    digest: b853eae09780
    labels:
      Deployment/web: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
  job-goes:
    digest: 60766bd48952
    labels:
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  cron-number:
    digest: 42282c7c2df6
    labels:
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  cron-percent:
    digest: 01af858bece5
    labels:
      Deployment/web: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
  ready-with-database:
    digest: 74db24903913
    labels:
      StatefulSet/db: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: waits for its worker}
  ready-with-cache:
    digest: e4e58f4b4220
    labels:
      Deployment/cache: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/web: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  cost-labels:
    digest: 2f5c0e7ce369
    labels:
      Deployment/cost-labels: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/dashboards: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  image-signatures:
    digest: d65966f0ce96
    labels:
      Deployment/signature-cache: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
      Deployment/verifier: {rollout: recovered, upgrade: recovered, worker-lost: stuck}
      Deployment/invoices: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  pod-baseline:
    digest: 2970ba5f40ff
    labels:
      Deployment/baseline: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
      Deployment/accounts: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  policy-store:
    digest: be8c8372c320
    labels:
      StatefulSet/policy-store: {rollout: stuck, upgrade: stuck, worker-lost: stuck}
      Deployment/gatehouse: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
      Deployment/contacts: {rollout: recovered, upgrade: stuck, worker-lost: stuck}
  registry-rewriter:
    digest: 5469ef93c176
    labels:
      Deployment/rewriter: {rollout: stuck, upgrade: stuck, worker-lost: stuck}
      Deployment/wiki: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
  search-api:
    digest: 0cf0a9f5841d
    labels:
      Deployment/query: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  thumbnails:
    digest: bf25934b6c49
    labels:
      Deployment/resizer: {rollout: recovered, upgrade: recovered, worker-lost: recovered}
  ticket-sale:
    digest: a94734e9b8ff
    labels:
      Deployment/catalog: {rollout: recovered, upgrade: stuck, worker-lost: recovered}
      Deployment/checkout: {rollout: stuck, worker-lost: recovered, upgrade: recovered}
