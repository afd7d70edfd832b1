manifests: ledger.yaml
faults: {stop-control-plane: {budget: 1, heals: false}, crash-container: 1}
properties: [running-workloads-survive-control-plane-loss]
