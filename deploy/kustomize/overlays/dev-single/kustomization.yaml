# The same with one node.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: moldau
resources:
  - ../dev-3node
replicas:
  - name: moldau
    count: 1
configMapGenerator:
  - name: moldau
    behavior: merge
    literals:
      - KAFKA_CONTROLLER_QUORUM_VOTERS=0@moldau-0.moldau-nodes:19092
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          metadata:
            annotations:
              moldau/voters: "1"
