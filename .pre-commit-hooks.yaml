- id: clusterproof
  name: clusterproof
  description: Which Services of a Kubernetes cluster go down, when, for how long, and what to change
  entry: clusterproof
  args: [drill, -f, ., --from, HEAD]
  language: python
  files: \.(ya?ml|tpl|tmpl|gotmpl|jsonnet|libsonnet)$
  pass_filenames: false
  require_serial: true
