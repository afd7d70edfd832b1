name: CI
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run
  macos:  # macOS is untested, so no machine code is shipped for it, and numba compiles it here.
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: The first check compiles, outside its time limit
        run: |
          python -m venv "$RUNNER_TEMP/first" && "$RUNNER_TEMP/first/bin/pip" install --quiet .
          "$RUNNER_TEMP/first/bin/clusterproof" check two-phase-commit --engine learned --bound seconds=10 2> first.log
          test "$(grep -c compiling first.log)" = 1
      - name: A second environment finds the code
        run: |
          python -m venv "$RUNNER_TEMP/second" && "$RUNNER_TEMP/second/bin/pip" install --quiet .
          "$RUNNER_TEMP/second/bin/clusterproof" check two-phase-commit --engine learned 2> second.log
          test "$(grep -c compiling second.log)" = 0
      - name: The engines agree
        run: |
          pip install --quiet --editable '.[test]'
          python -m pytest -m '' tests/differential/test_engines.py tests/differential/test_native_walks.py
