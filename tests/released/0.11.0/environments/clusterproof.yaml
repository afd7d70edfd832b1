# Only the second environment has a flaw, and the optional source does not render.
events: drain
environments:
  production:
    sources:
      - path: production/
  staging:
    sources:
      - path: staging/
  extended:
    sources:
      - path: production/
      - {kustomization: extras/, optional: true}
