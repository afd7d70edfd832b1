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
      - uses: OWNER/clusterproof@main
        with:
          args: drill -f .
