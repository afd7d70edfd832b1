name: clusterproof
on: pull_request
permissions:
  contents: read
jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          path: new
      - uses: actions/checkout@v6
        with:
          ref: ${{ github.base_ref }}
          path: old
      - uses: OWNER/clusterproof@main
      # This command fails if there are findings.
      - run: clusterproof drill -f old --json - > old.json || true
      - run: clusterproof drill -f new --baseline old.json
