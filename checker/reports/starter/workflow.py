"""The text of the workflow that `clusterproof init --workflow` writes."""

from __future__ import annotations

from clusterproof.models.kubernetes.manifests.yaml_writing import flow_text

_WORKFLOW = r"""name: clusterproof
on:
  pull_request:
  merge_group:
  push: {branches: [main, master]}
permissions:
  contents: read
  pull-requests: write # only to post the comment
# The runs of a pull request take turns, so that an older one cannot overwrite the comment of a newer one.
concurrency: ${{ github.workflow }}-${{ github.event.number || github.run_id }}
jobs:
  clusterproof:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/clusterproof@main
        id: drill
        with:
          args: drill -f .
          compare: true
          fail-on: breakage # overrides clusterproof.yaml
      - uses: OWNER/clusterproof@main
        id: check
        if: ${{ !cancelled() }}
        with:
          args: check -f . --event all
          compare: true
      # This step posts the comment, even after a timeout. A fork cannot post, so see the job's summary there.
      - if: ${{ always() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
          CHECK: ${{ steps.check.outputs.news }}
          DRILL: ${{ steps.drill.outputs.news }}
          JOB: ${{ github.workflow }} ${{ github.job }} ${{ strategy.job-index }}
        run: |
          issues="repos/$GITHUB_REPOSITORY/issues" mark="<!-- clusterproof $(echo "$JOB" | cksum) -->" has_news=no
          text=$(clusterproof comment --check "$CHECK" --drill "$DRILL") || has_news=yes
          log="[The whole reports]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID)"
          body=$(printf '%s\n\n' "$mark" "${text:-**clusterproof has no answer.**}" "$log")
          own=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$mark\"))) | .id"
          id=$(gh api --paginate "$issues/$NUMBER/comments" --jq "$own" | tail -n 1)
          if [ -n "$id" ]; then gh api --silent -X PATCH "$issues/comments/$id" -f body="$body"
          elif [ "$has_news" = yes ]; then gh api --silent "$issues/$NUMBER/comments" -f body="$body"; fi
"""
"""The same text is in docs/ci.md and docs/ci/new-findings.yml."""

_IS_TRUSTED = "!github.event.pull_request || github.event.pull_request.head.repo.full_name == github.repository"
"""False only for the pull request of a fork. A push and a merge queue have no pull request."""

_CONSENT = f"""\
          # A pull request could change a command, so the next line allows commands only for your own branches.
          # run-commands: ${{{{ {_IS_TRUSTED} }}}}
"""

_FETCH = f"""\
    env:
      # Remote sources are downloaded, except for a pull request from a fork, which could name any address.
      FETCH: ${{{{ ({_IS_TRUSTED}) && '--fetch' || '' }}}}
"""
"""It becomes a part of `args`, where the action looks for --fetch before it restores the cache of charts."""


def workflow_text(options: str, *, has_commands: bool, has_events: bool, has_remotes: bool = False) -> str:
    """A workflow for GitHub that drills and checks each change.

    has_events: whether its check file names some. has_remotes: whether some parts are only read with --fetch.
    """
    text = _WORKFLOW
    if has_remotes:
        text = text.replace("    steps:\n", f"{_FETCH}    steps:\n")
        options += " ${{ env.FETCH }}"
    check = f"check {options}" if has_events else f"check {options} --event all"
    consent = _CONSENT if has_commands else ""
    for usual, args in (("drill -f .", f"drill {options}"), ("check -f . --event all", check)):
        text = text.replace(f"args: {usual}\n", f"args: {flow_text(args)}\n{consent}")
    return text
