- id: clusterproof
  name: clusterproof
  description: Which Services of a Kubernetes cluster go down, when, for how long, and what to change
  entry: clusterproof
  args: [drill, -f, ., --from, HEAD]
  language: python
  stages: [pre-commit, pre-merge-commit, manual] # later stages would repeat the check, or compare HEAD with itself
  minimum_pre_commit_version: "3.2.0" # for these names of stages
  always_run: true # a filter of files would skip a commit that only deletes some
  pass_filenames: false
  require_serial: true
- id: clusterproof-prove
  name: clusterproof prove
  description: Prove that your Kubernetes workloads recover from rollouts, drains and failures
  entry: clusterproof
  args: [prove, --from, HEAD]
  language: python
  stages: [pre-commit, pre-merge-commit, manual] # later stages would repeat the check, or compare HEAD with itself
  minimum_pre_commit_version: "3.2.0" # for these names of stages
  always_run: true
  pass_filenames: false
  require_serial: true
