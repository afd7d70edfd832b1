clusterproof:
  image: python:3.13
  script:
    - pip install --quiet git+https://github.com/OWNER/clusterproof
    - clusterproof drill -f . --junit clusterproof.xml
  artifacts:
    when: always
    reports:
      junit: clusterproof.xml
