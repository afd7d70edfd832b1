# docker build -t clusterproof . && docker run --rm -v "$PWD:/repo" clusterproof drill -f .
FROM python:3.15-slim
# kustomize fetches remote bases with git.
RUN apt-get update && apt-get install --yes --no-install-recommends git && rm -rf /var/lib/apt/lists/*
RUN --mount=type=bind,source=.ci/install_programs.py,target=/install_programs.py \
    python -I /install_programs.py /usr/local/bin helm kustomize kubectl
RUN --mount=type=bind,target=/src,rw pip install --no-cache-dir --root-user-action=ignore /src
# The mounted repository belongs to another user than root, so git would refuse it for --from.
RUN git config --system --add safe.directory /repo
WORKDIR /repo
ENTRYPOINT ["clusterproof"]
