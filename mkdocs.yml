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
  - Tutorials:
      - tutorials/check-your-manifests.md
      - tutorials/stop-the-control-plane.md
      - tutorials/write-a-specification.md
  - Guides:
      - guides/check-a-repository.md
      - guides/check-pull-requests.md
      - guides/check-a-running-cluster.md
      - guides/measure-downtime.md
      - guides/declare-dependencies.md
      - guides/test-in-pytest.md
      - guides/search-at-random.md
      - guides/read-a-counterexample.md
      - guides/when-there-is-no-answer.md
      - guides/model-your-controller.md
      - guides/check-an-operator.md
      - guides/test-real-code.md
      - guides/validate-logs.md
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
      - examples/custom-resource/README.md
      - examples/protocol/README.md
      - examples/operator/README.md
  - Reference:
      - reference/verdicts.md
      - reference/events.md
      - reference/commands.md
      - reference/configuration.md
      - reference/codes.md
      - reference/json.md
      - reference/operator-kinds.md
      - reference/security.md
      - reference/language.md
      - reference/api.md
  - Explanation:
      - explanation/what-a-proof-covers.md
      - explanation/how-a-drill-works.md
      - explanation/reductions.md
      - explanation/accuracy.md
      - explanation/benchmarks.md
      - explanation/glossary.md
  - For maintainers:
      - architecture.md
      - extending.md
      - adr/README.md
