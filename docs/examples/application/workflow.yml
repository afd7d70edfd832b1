# Copy this to .github/workflows/. OWNER is the GitHub account with your copy of clusterproof.
name: manifests
on:
  pull_request:
  push: {branches: [main]}
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with: {python-version: "3.15"}
      - run: pip install pytest git+https://github.com/OWNER/clusterproof@main
      - run: pytest test_manifests.py
