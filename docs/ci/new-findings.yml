name: clusterproof
on: pull_request
permissions:
  contents: read
  pull-requests: write # only to post the comment
jobs:
  drill:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
      - uses: OWNER/clusterproof@main
        id: drill
        with:
          compare: true
      # The pull request of a fork may not post; the summary of the job has the same text.
      - if: ${{ !cancelled() && !github.event.pull_request.head.repo.fork }}
        run: gh pr comment "$NUMBER" --edit-last --create-if-none --body-file "$COMMENT"
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.number }}
          COMMENT: ${{ steps.drill.outputs.comment }}
