# Controllers in pods of their own, so that the brokers' load does not touch them, and brokers come and go
# without changing who decides. For a new cluster: one that exists keeps the controllers that it has.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: moldau
resources:
  - ../prod
  - controllers
configMapGenerator:
  - name: moldau
    behavior: merge
    literals:
      - KAFKA_CONTROLLER_QUORUM_VOTERS=100@moldau-controller-0.moldau-nodes:19092,101@moldau-controller-1.moldau-nodes:19092,102@moldau-controller-2.moldau-nodes:19092
patches:
  - target:
      kind: StatefulSet
      labelSelector: app.kubernetes.io/component=broker
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          metadata:
            annotations:
              moldau/voters: "0"
