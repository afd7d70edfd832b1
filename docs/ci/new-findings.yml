name: clusterproof
on:
  pull_request:
  merge_group:
  push: {branches: [main, master]}
permissions:
  contents: read
  pull-requests: write # only to post the comment
jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/clusterproof@main
        id: drill
        with:
          args: drill -f .
          compare: true
          fail-on: breakage # wins over clusterproof.yaml
      - uses: OWNER/clusterproof@main
        id: check
        if: ${{ !cancelled() }}
        with:
          args: check -f . --event all
          compare: true
      # A fork may not post; the summary of the job has the same text.
      - if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
          CHECK: ${{ steps.check.outputs.comment }}
          DRILL: ${{ steps.drill.outputs.comment }}
          JOB: ${{ steps.drill.outputs.id }}
        run: |
          issues="repos/$GITHUB_REPOSITORY/issues" mark="<!-- clusterproof $JOB -->"
          part() { cat "$2" || echo "clusterproof $1 has no answer; see its log."; }
          body=$(echo "$mark"; part check "$CHECK"; echo; part drill "$DRILL")
          own=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$mark\"))) | .id"
          id=$(gh api --paginate "$issues/$NUMBER/comments" --jq "$own" | tail -n 1)
          if [ -n "$id" ]; then gh api --silent -X PATCH "$issues/comments/$id" -f body="$body"
          else gh api --silent "$issues/$NUMBER/comments" -f body="$body"; fi
