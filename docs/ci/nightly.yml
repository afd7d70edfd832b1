name: clusterproof-orders
on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  explore:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/cache/restore@v5
        with:
          path: .hypothesis
          key: clusterproof-examples-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clusterproof-examples-
      - uses: OWNER/clusterproof@main
        with:
          args: explore -f k8s/ --event all --out traces --profile ${{ github.event_name == 'pull_request' && 'ci' || 'nightly' }}
      # Not actions/cache: that one saves nothing when a counterexample was found.
      - uses: actions/cache/save@v5
        if: ${{ !cancelled() }}
        with:
          path: .hypothesis
          key: clusterproof-examples-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: traces-and-pictures
          path: traces/
          if-no-files-found: ignore
  check:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/clusterproof@main
        with:
          args: check -f k8s/ --event all --bound seconds=3000 --json clusterproof.json --out traces
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: verdicts
          path: |
            clusterproof.json
            traces/
          if-no-files-found: ignore
