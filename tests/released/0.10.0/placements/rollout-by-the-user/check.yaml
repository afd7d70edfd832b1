scope: {workers: 3}
faults: {crash-container: 0, stop-control-plane: 0}
actions: [{rollout: deployment/till}]
properties: [replicas-converge]
