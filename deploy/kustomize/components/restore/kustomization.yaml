# Restores a backup into blank pods before their first start; see docs/runbooks/kubernetes.md. It needs the component
# bucket, and copies the nodes' container, so it must come after all that changes that container.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: StatefulSet
      labelSelector: app.kubernetes.io/name=moldau
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          spec:
            initContainers:
              - name: restore
                args:
                  - restore
                  - node
                  - --from=$(RESTORE_FROM)
                  - --backup=$(RESTORE_BACKUP)
                  - --brokers=$(RESTORE_BROKERS)
                  - --if-blank
                  - --yes
  - target:
      kind: StatefulSet
      labelSelector: app.kubernetes.io/name=moldau
    patch: |-
      - {op: test, path: /spec/template/spec/containers/0/name, value: moldau}
      - {op: test, path: /spec/template/spec/initContainers/0/name, value: restore}
      - op: copy
        from: /spec/template/spec/containers/0/image
        path: /spec/template/spec/initContainers/0/image
      - op: copy
        from: /spec/template/spec/containers/0/imagePullPolicy
        path: /spec/template/spec/initContainers/0/imagePullPolicy
      - op: copy
        from: /spec/template/spec/containers/0/envFrom
        path: /spec/template/spec/initContainers/0/envFrom
      - op: copy
        from: /spec/template/spec/containers/0/env
        path: /spec/template/spec/initContainers/0/env
      - op: copy
        from: /spec/template/spec/containers/0/resources
        path: /spec/template/spec/initContainers/0/resources
      - op: copy
        from: /spec/template/spec/containers/0/securityContext
        path: /spec/template/spec/initContainers/0/securityContext
      - op: copy
        from: /spec/template/spec/containers/0/volumeMounts
        path: /spec/template/spec/initContainers/0/volumeMounts
      # Unlike envFrom, these stop the pod if the overlay has not set one.
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: RESTORE_FROM, valueFrom: {configMapKeyRef: {name: moldau, key: RESTORE_FROM}}}
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: RESTORE_BACKUP, valueFrom: {configMapKeyRef: {name: moldau, key: RESTORE_BACKUP}}}
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value: {name: RESTORE_BROKERS, valueFrom: {configMapKeyRef: {name: moldau, key: RESTORE_BROKERS}}}
  # Nodes that are only controllers need the secrets for this container alone.
  - target:
      kind: StatefulSet
      labelSelector: app.kubernetes.io/name=moldau,app.kubernetes.io/component=controller
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          spec:
            initContainers:
              - name: restore
                volumeMounts:
                  - name: bucket
                    mountPath: /etc/moldau/bucket
                    readOnly: true
                  - name: bucket-key
                    mountPath: /etc/moldau/bucket-key
                    readOnly: true
            volumes:
              - name: bucket
                secret:
                  secretName: moldau-bucket
                  defaultMode: 0440
              - name: bucket-key
                secret:
                  secretName: moldau-bucket-key
                  defaultMode: 0440
