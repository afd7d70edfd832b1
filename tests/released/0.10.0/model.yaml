manifests: [manifests/stock.yaml]
events: rollout
scope: {model: 0.10}
