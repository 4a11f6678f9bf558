# A Job that runs `moldau apply` on the files of the ConfigMap moldau-apply, which your overlay generates. For a
# cluster with the component tls, use apply-tls instead. See docs/apply.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - job.yaml
configurations:
  - job-name.yaml
# This precedes the field `replicas` of your overlay. If that lowers the number, patch --brokers too.
replacements:
  - source: {kind: StatefulSet, name: moldau, fieldPath: spec.replicas}
    targets:
      - select: {kind: Job, name: moldau-apply}
        fieldPaths: [spec.template.spec.initContainers.0.args.2]
        options: {delimiter: "=", index: 1}
  - source: {kind: StatefulSet, name: moldau, fieldPath: "spec.template.spec.containers.[name=moldau].image"}
    targets:
      - select: {kind: Job, name: moldau-apply}
        fieldPaths: [spec.template.spec.initContainers.0.image, spec.template.spec.containers.0.image]
