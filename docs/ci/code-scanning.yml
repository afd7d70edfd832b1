name: clusterproof
on:
  pull_request:
  push:
    branches: [main]
permissions:
  actions: read # the upload needs it in a private repository
  contents: read
  security-events: write
jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/clusterproof@main
        with:
          args: drill -f . --sarif clusterproof.sarif
      - uses: github/codeql-action/upload-sarif@v4
        if: ${{ !cancelled() }}
        with:
          sarif_file: clusterproof.sarif
          category: production
