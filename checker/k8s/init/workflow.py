"""The text of the workflow that `clusterproof init --workflow` writes."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from string import Template

from clusterproof.checker.request.request import Request
from clusterproof.data_classes import frozen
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
    timeout-minutes: $minutes
${fetch}    steps:
      - uses: actions/checkout@v6
$checks
      - uses: OWNER/clusterproof@main
        id: drill
        if: ${{ !cancelled() }}
        with:
          $drill
          compare: true
          fail-on: breakage # overrides clusterproof.yaml
      # This step posts the comment, even after a timeout. A fork cannot post, so see the job's summary there.
      - if: ${{ always() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
$news
          DRILL: ${{ steps.drill.outputs.news }}
          JOB: ${{ github.workflow }} ${{ github.job }} ${{ strategy.job-index }}
        run: |
          issues="repos/$GITHUB_REPOSITORY/issues" mark="<!-- clusterproof $(echo "$JOB" | cksum) -->" has_news=no
          text=$(clusterproof comment $check_options --drill "$DRILL") || has_news=yes
          log="[The whole reports]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID)"
          body=$(printf '%s\n\n' "$mark" "${text:-**clusterproof has no answer.**}" "$log")
          own=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$mark\"))) | .id"
          id=$(gh api --paginate "$issues/$NUMBER/comments" --jq "$own" | tail -n 1)
          if [ -n "$id" ]; then gh api --silent -X PATCH "$issues/comments/$id" -f body="$body"
          elif [ "$has_news" = yes ]; then gh api --silent "$issues/$NUMBER/comments" -f body="$body"; fi
"""
"""For one environment, the result is in docs/guides/check-pull-requests.md and docs/ci/new-findings.yml.

All checks are steps of one job, so that one required status check and one comment answer for all environments.
"""

_CHECK = """\
      - uses: OWNER/clusterproof@main
        id: $name
        if: ${{ !cancelled() }}
        with:
          $args
          compare: true"""

_RENEW = "      # If your environments change, delete this file, and run `clusterproof init --workflow` again."

MINUTES_PER_COMMAND = 10

_IS_TRUSTED = "!github.event.pull_request || github.event.pull_request.head.repo.full_name == github.repository"
"""False only for the pull request of a fork. A push and a merge queue have no pull request."""

_CONSENT = f"""
          # A pull request could change a command, so the next line allows commands only for your own branches.
          # run-commands: ${{{{ {_IS_TRUSTED} }}}}"""

_FETCH = f"""\
    env:
      # Remote sources are downloaded, except for a pull request from a fork, which could name any address.
      FETCH: ${{{{ ({_IS_TRUSTED}) && '--fetch' || '' }}}}
"""
"""It becomes a part of `args`, where the action looks for --fetch before it restores the cache of charts."""


@frozen(kw_only=True)
class CheckStep:
    """One run of `prove` or `check` in the workflow."""

    environment: str = ""
    """Empty if there is no choice."""
    needs_events: bool = False
    """Whether the check file names a question without events for it, so that `prove` would add none."""
    command: str = "prove"

    @classmethod
    def for_request(cls, environment: str, request: Request) -> CheckStep:
        """The step for an environment of an existing check file.

        A file that names its question, but not `large_searches`, asks for full searches. `prove` would only simulate
        the large ones, so such a file keeps `check`.
        """
        names_a_question = bool(request.events or request.faults or request.actions or request.properties)
        searches_in_full = names_a_question and not request.place("large_searches")
        return cls(
            environment=environment,
            needs_events=names_a_question and not request.events,
            command="check" if searches_in_full else "prove",
        )


def workflow_text(folder: str, checks: Sequence[CheckStep], *, has_commands: bool, has_remotes: bool) -> str:
    """A workflow for GitHub that checks and drills each change.

    has_remotes: whether some parts are only read with --fetch.
    """
    assert checks
    shared = ["-f", _quoted(folder), *(["${{ env.FETCH }}"] if has_remotes else [])]

    def args(command: str, *options: str) -> str:
        return f"args: {flow_text(' '.join([command, *shared, *options]))}{_CONSENT if has_commands else ''}"

    # The steps are numbered, so that the name of an environment reaches neither an expression nor a script.
    names = ["check", *(f"check_{number}" for number in range(2, len(checks) + 1))]
    steps = [_RENEW] if any(each.environment for each in checks) else []
    for name, check in zip(names, checks, strict=True):
        options = [f"--environment={_quoted(check.environment)}"] if check.environment else []
        options += ["--event all"] if check.needs_events else []
        steps.append(Template(_CHECK).safe_substitute(name=name, args=args(check.command, *options)))
    return Template(_WORKFLOW).safe_substitute(
        minutes=MINUTES_PER_COMMAND * (1 + len(checks)),
        fetch=_FETCH if has_remotes else "",
        drill=args("drill"),
        checks="\n".join(steps),
        news="\n".join(f"          {each.upper()}: ${{{{ steps.{each}.outputs.news }}}}" for each in names),
        check_options=" ".join(f'--check "${each.upper()}"' for each in names),
    )


def _quoted(text: str) -> str:
    """One word of `args`. GitHub evaluates an expression even in quotes, so further quotes split its opening."""
    return shlex.quote(text).replace("${{", "$''{{")
