clusterproof:
  image: python:3.13
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  script:
    - pip install --quiet git+https://github.com/OWNER/clusterproof
    - git fetch --quiet origin "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
    - clusterproof drill -f . --from "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --comment comment.md
  after_script:
    - >-
      curl --silent --show-error --fail --header "PRIVATE-TOKEN: $COMMENT_TOKEN" --data-urlencode body@comment.md
      "$CI_API_V4_URL/projects/$CI_MERGE_REQUEST_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes"
