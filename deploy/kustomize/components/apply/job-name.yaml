# A Job is immutable. It gets the hash in the ConfigMap's name, so that changed files start a new one.
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - {kind: Job, path: metadata/name}
