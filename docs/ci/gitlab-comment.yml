clusterproof:
  image: python:3.15
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: "0"
  script:
    - pip install --quiet git+https://github.com/OWNER/clusterproof
    # A merged result contains the newest commit of the target, which only then has a variable.
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}
    - git fetch --quiet origin "$base"
    # In the checkout, the merge request could put a link in the place of the comment.
    - own=$(mktemp -d) code=0
    - clusterproof prove --from "$base" --news "$own/check.json" || code=$?
    - comment=$own/comment
    # It posts only if a finding is new, an answer is missing, or the change touches an unread part.
    - >-
      clusterproof comment --check "$own/check.json" > "$comment"
      || curl --silent --show-error --fail --header "PRIVATE-TOKEN: $COMMENT_TOKEN" --data-urlencode "body@$comment"
      "$CI_API_V4_URL/projects/$CI_MERGE_REQUEST_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes"
      || echo "The comment was not posted."
    - exit "$code"
