name: clusterproof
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
    timeout-minutes: 60 # `prove` takes up to 10 for each environment
    steps:
      - uses: actions/checkout@v7
      - uses: OWNER/clusterproof@main
        id: check
        with:
          args: prove -f .
          compare: true
      # This step posts the comment, even after a timeout. A fork cannot post, so see the job's summary there.
      - if: ${{ always() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
          NEWS: ${{ steps.check.outputs.news }}
          JOB: ${{ github.workflow }} ${{ github.job }} ${{ strategy.job-index }}
        run: |
          issues="repos/$GITHUB_REPOSITORY/issues" mark="<!-- clusterproof $(echo "$JOB" | cksum) -->" has_news=no
          text=$(clusterproof comment --check "$NEWS") || has_news=yes
          log="[The whole report]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID)"
          body=$(printf '%s\n\n' "$mark" "${text:-**clusterproof has no answer.**}" "$log")
          own=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$mark\"))) | .id"
          id=$(gh api --paginate "$issues/$NUMBER/comments" --jq "$own" | tail -n 1)
          if [ -n "$id" ]; then gh api --silent -X PATCH "$issues/comments/$id" -f body="$body"
          elif [ "$has_news" = yes ]; then gh api --silent "$issues/$NUMBER/comments" -f body="$body"; fi
