name: clusterproof
description: Prove that your Kubernetes workloads recover from rollouts, drains and failures
branding:
  icon: activity
  color: blue

inputs:
  args:
    description: >-
      What to run, such as "prove" or "drill --environment production --fetch"; "" to only install clusterproof for
      later steps. Default: "prove", or "drill" if `fail-on` or the key `fail_on` is set. Without `compare`
      and without a clusterproof.yaml, the default only installs
    default: auto
  compare:
    description: >-
      "true" lets `prove`, `check` or `drill` look at what a pull request, a merge queue or a push changes, and fail
      only on what is new; other events cover everything. The outputs `news` and `comment` name the files for a comment
    default: "false"
  fail-on:
    description: >-
      For a drill, "breakage" fails only for what needs no fault, and "outages" also for an outage after a fault.
      Default: as clusterproof.yaml says, else "outages". It has no effect on `prove` and `check`
    default: ""
  run-commands:
    description: >-
      "true" runs the commands in clusterproof.yaml. They run whatever a pull request says,
      so never allow this for pull requests of strangers
    default: "false"
  cache:
    description: >-
      "true" keeps the charts of --fetch between runs, but only in a private repository,
      because pull requests of forks can read the cache
    default: "true"
  programs:
    description: >-
      The programs to install, of helm, kustomize and kubectl; nothing to use those on the PATH.
      Their checksums are verified, and other steps do not see them
    default: helm kustomize
  python-version:
    description: The version of Python, 3.14 or newer
    default: "3.15"

outputs:
  news:
    description: The file for `clusterproof comment`, which merges several; empty unless `compare` took effect
    value: ${{ steps.base.outputs.news }}
  comment:
    description: The Markdown file with this command's own comment; empty unless `compare` took effect
    value: ${{ steps.base.outputs.comment }}
  id:
    description: A checksum of the workflow, the job and `args`, with which each job finds its own comment
    value: ${{ steps.job.outputs.id }}

# Python runs with -I or -P: otherwise it would import a venv.py or yaml.py of the repository.
runs:
  using: composite
  steps:
    - name: Identify the job
      id: job
      shell: bash
      env:
        ARGS: ${{ inputs.args }}
      run: |
        echo "id=$(echo "$GITHUB_WORKFLOW $GITHUB_JOB $ARGS" | cksum | cut -d ' ' -f 1)" >> "$GITHUB_OUTPUT"
        echo "charts=${XDG_CACHE_HOME:-$HOME/.cache}/clusterproof/charts" >> "$GITHUB_OUTPUT"
    # Anybody's fork can read the cache of a public repository. Charts are saved only if this step has run.
    - uses: actions/cache/restore@v6
      id: restored
      if: inputs.cache == 'true' && github.event.repository.private && contains(inputs.args, '--fetch')
      with:
        path: ${{ steps.job.outputs.charts }}
        key: clusterproof-charts-${{ steps.job.outputs.id }}-
        restore-keys: clusterproof-charts-${{ steps.job.outputs.id }}-
    - uses: actions/setup-python@v7
      with:
        python-version: ${{ inputs.python-version }}
        update-environment: false
      id: python
    # Only clusterproof sees the programs and the libraries, so that later steps keep their own helm and Python.
    # The builds of setup-python find libpython by themselves only in the tool cache of GitHub's own runners.
    - name: Install clusterproof
      shell: bash
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
        PROGRAMS: ${{ inputs.programs }}
      run: |
        home="$RUNNER_TEMP/clusterproof"
        libraries="$(dirname "$(dirname "$PYTHON")")/lib"
        export LD_LIBRARY_PATH="$libraries${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        "$PYTHON" -I "$GITHUB_ACTION_PATH/.ci/install_programs.py" "$home/programs" "$PROGRAMS"
        "$PYTHON" -I -m venv "$home"
        "$home/bin/python" -I -m pip install --quiet --disable-pip-version-check "$GITHUB_ACTION_PATH"
        mkdir -p "$home/path"
        printf 'export PATH=%q:"$PATH" LD_LIBRARY_PATH=%q"${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"\n' \
          "$home/programs" "$libraries" > "$home/environment"
        printf '#!/usr/bin/env bash\nsource %q\nexec %q "$@"\n' "$home/environment" "$home/bin/clusterproof" \
          > "$home/path/clusterproof"
        chmod +x "$home/path/clusterproof"
        echo "$home/path" >> "$GITHUB_PATH"
    # A shallow checkout has neither the base nor the commit at which the change left it.
    - name: Fetch the base
      id: base
      if: inputs.compare == 'true'
      shell: bash
      env:
        ARGS: ${{ inputs.args }}
        ID: ${{ steps.job.outputs.id }}
        QUEUED_ON: ${{ github.event.merge_group.base_sha }}
        BEFORE: ${{ github.event.before }}
      run: |
        deeper=()
        if [ "$(git rev-parse --is-shallow-repository)" = true ]; then deeper=(--unshallow); fi
        fetch() { git fetch --quiet --no-tags "${deeper[@]}" origin "$1" "$(git rev-parse HEAD)"; }
        if [ -n "$GITHUB_BASE_REF$QUEUED_ON" ]; then
          fetch "${QUEUED_ON:-refs/heads/$GITHUB_BASE_REF}"
          base=$(git merge-base FETCH_HEAD HEAD)
        elif [ -n "${BEFORE//0/}" ] && fetch "$BEFORE"; then  # zeros for a new branch; a forced push may lose it
          base=$BEFORE
        else
          echo "::notice::There is no earlier commit to compare with, so everything is drilled or checked."
          exit 0
        fi
        git diff --shortstat "$base" HEAD --  # a partial clone downloads the earlier files for this
        echo "revision=$base" >> "$GITHUB_OUTPUT"
        name=comment
        if [[ $ARGS =~ ^[[:space:]]*(prove|check) ]]; then name=check-comment; fi  # a job may run both commands
        echo "comment=$RUNNER_TEMP/clusterproof-$name.md" >> "$GITHUB_OUTPUT"
        rm -f "$RUNNER_TEMP/clusterproof-news-$ID.json"  # an earlier step must not answer for one that crashes
        echo "news=$RUNNER_TEMP/clusterproof-news-$ID.json" >> "$GITHUB_OUTPUT"
    # The words are split here and not by the shell, so that nothing in them is run.
    - name: Run clusterproof
      if: inputs.args != ''
      shell: bash
      env:
        ARGS: ${{ inputs.args }}
        COMPARE: ${{ inputs.compare }}
        FAIL_ON: ${{ inputs.fail-on }}
        RUN_COMMANDS: ${{ inputs.run-commands }}
        BASE: ${{ steps.base.outputs.revision }}
        COMMENT: ${{ steps.base.outputs.comment }}
        NEWS: ${{ steps.base.outputs.news }}
      run: |
        source "$RUNNER_TEMP/clusterproof/environment"
        python="$RUNNER_TEMP/clusterproof/bin/python"
        if [ "$ARGS" = auto ]; then
          if [ "$COMPARE" != true ] && [ ! -e clusterproof.yaml ] && [ ! -e clusterproof.yml ]; then
            echo "::notice::clusterproof is installed, and checks nothing: there is no clusterproof.yaml and no args."
            exit 0
          fi
          ARGS="drill -f ."
          if [ -z "$FAIL_ON" ]; then
            fail_on=$("$python" -P -c 'from clusterproof.checker.k8s.reading.check_file import own_fail_on as f; print(f())')
            if [ -z "$fail_on" ]; then
              ARGS=prove  # a named folder would fail for its specifications, unless it has a check file
              if [ -e clusterproof.yaml ] || [ -e clusterproof.yml ]; then ARGS="prove -f ."; fi
            fi
          fi
        fi
        if [ "$RUN_COMMANDS" = true ]; then ARGS="$ARGS --run-commands"; fi
        exec "$python" -P -c '
        import glob, os, shlex, sys
        from clusterproof.checker.cli import main
        try:
            words = shlex.split(os.environ["ARGS"])
        except ValueError as error:
            print(f"::error::args: {error}; write them as in a shell", file=sys.stderr)
            sys.exit(2)
        # As in a shell, specs/*.py names all those files. Other words may be patterns of clusterproof itself.
        words = [each for word in words for each in (word.endswith(".py") and sorted(glob.glob(word))) or [word]]
        if os.environ.get("FAIL_ON") and words[:1] not in (["prove"], ["check"]):
            words += ["--fail-on", os.environ["FAIL_ON"]]
        if os.environ.get("BASE"):
            words += ["--from", os.environ["BASE"], "--comment", os.environ["COMMENT"], "--news", os.environ["NEWS"]]
        sys.exit(main(words))'
    # GitHub never updates a cache, so its key is a checksum of the charts. A failed drill has downloaded them, too.
    - name: List the charts
      id: charts
      if: ${{ !cancelled() && steps.restored.outcome == 'success' }}
      shell: bash
      env:
        CHARTS: ${{ steps.job.outputs.charts }}
        ID: ${{ steps.job.outputs.id }}
      run: |
        if [ -d "$CHARTS" ]; then
          sum=$(find "$CHARTS" -name '*.tgz' | sort | cksum | cut -d ' ' -f 1)
          echo "key=clusterproof-charts-$ID-$sum" >> "$GITHUB_OUTPUT"
        fi
    - uses: actions/cache/save@v6
      if: ${{ !cancelled() && steps.charts.outputs.key && steps.charts.outputs.key != steps.restored.outputs.cache-matched-key }}
      with:
        path: ${{ steps.job.outputs.charts }}
        key: ${{ steps.charts.outputs.key }}
