site_name: clusterproof
site_dir: build/site
hooks: [.ci/mkdocs_hooks.py]
validation: {omitted_files: warn, anchors: warn, unrecognized_links: warn}
theme:
  name: material
  font: false # no request leaves the site
  features: [content.code.copy, toc.integrate, navigation.footer, search.highlight]
markdown_extensions:
  - pymdownx.superfences
  - toc: {permalink: true}
not_in_nav: adr/*
nav:
  - README.md
  - Guides:
      - guides/test-your-manifests.md
      - guides/check-a-pull-request.md
      - guides/lose-a-node.md
      - guides/drain.md
      - guides/undetermined.md
      - tutorial.md
  - Examples:
      - examples/rollout/README.md
      - examples/application/README.md
      - examples/chart/README.md
      - examples/overlap/README.md
      - examples/full-pool/README.md
      - examples/drain/README.md
      - examples/hello-server/README.md
      - examples/descheduler/README.md
      - examples/maintenance/README.md
      - examples/protocol/README.md
      - examples/operator/README.md
  - Check and explore: [events.md, running-clusters.md, exploring.md, overlaps.md, verdicts.md, python-tests.md, components.md, check-files.md, changes.md, ci.md, large-checks.md]
  - Drill: [drill.md, diagnostics.md, drill-assumptions.md, drill-rules.md, live.md, drill-json.md]
  - Inputs: [repositories.md, inputs.md, operator-kinds.md, request-path.md, dependencies.md]
  - Specifications: [language.md, api.md, operators.md, custom-controllers.md, testing-code.md, validating-logs.md]
  - Tools: [cli.md, settings.md, pictures.md, kubectl.md, glossary.md]
  - How far to trust an answer: [kubernetes-model.md, reductions.md, accuracy.md, benchmarks.md]
  - Development: [architecture.md, extending.md, adr/README.md]
