# Each machine is a rack, so the replicas of a partition are on different machines even if pods share them.
# Use either this or rack-zone.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          spec:
            containers:
              - name: moldau
                env:
                  - name: KAFKA_BROKER_RACK
                    valueFrom:
                      fieldRef:
                        fieldPath: spec.nodeName
