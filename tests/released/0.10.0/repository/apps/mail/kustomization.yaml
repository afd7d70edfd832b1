# One of these files is missing.
resources: [app.yaml, gone.yaml]
