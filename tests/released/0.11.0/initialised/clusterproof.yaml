# This file lists what the repository deploys. Every clusterproof command reads it instead of guessing.
# `clusterproof init` guessed the content, so review it. Paths are relative to this file, and may contain *.
#
# A source has one of these forms:
#   - path: k8s/                        # the manifests in and below it, and what Flux and Argo CD objects deploy
#   - kustomization: overlays/prod
#   - chart: charts/web                 # a remote chart needs its name, `repository`, `version`, and --fetch
#     release: web
#     namespace: shop
#     values: [config/prod.yaml]
#     set: {image.tag: v1}
#   - command: helmfile -e prod template  # a command that prints manifests; it runs only with --run-commands

# These environments were guessed from the names of folders and files. Delete any that is wrong.
environments:  # `prove` checks all of them. A drill takes the first, or that of --environment NAME.
  production:
    sources:
      - path: k8s/production/
  staging:
    sources:
      - path: k8s/staging/

# A file with your nodes, from `kubectl get nodes -o yaml`. Without it, a small cluster is assumed.
# nodes: nodes.yaml
# scope: {workers: 6, zones: 3}

# The following settings can also be given for a single environment.

# Files and objects in the sources that you do not deploy.
# exclude: [k8s/debug.yaml, Job/migrate]

# The events after which `prove`, `explore` and pytest verify that every workload recovers.
events: all

# If a full search is too large, only simulate the event. The value `search` continues the search.
large_searches: simulate

drill:
  # `drill` and pytest fail for each outage. With this line, they only report an outage that needs a fault.
  # fail_on: breakage
  # Workloads that can safely run a second pod, and workloads that must never run two pods at once.
  # twice: [Deployment/web]
  # once: [Deployment/scheduler]
  # The kind of volume of each StorageClass that no source defines: local, zonal, regional, network or shared.
  # storage_classes: {default: zonal}

# The Services on which each workload depends. `clusterproof needs` prints suggestions.
# needs:
#   Deployment/web: {Service/db: requests}

# Outages that you accept. They do not fail the run.
# accept:
#   - "cache: worker-lost<=10m because the shop works without it"
