# Nodes 100, 101 and 102, which serve no clients.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../base/node
nameSuffix: -controller
labels:
  - includeSelectors: true
    pairs:
      app.kubernetes.io/component: controller
images:
  - name: moldau
    newName: registry.example.com/moldau
    newTag: 0.5.0
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          spec:
            # A machine that fails takes one of them at most.
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/name: moldau
                        app.kubernetes.io/component: controller
            containers:
              - name: moldau
                env:
                  - name: KAFKA_NODE_ID
                    value: "{100+ordinal}"
                  - name: KAFKA_PROCESS_ROLES
                    value: controller
                  - name: KAFKA_LISTENERS
                    value: CONTROLLER://:19092
                  - name: KAFKA_ADVERTISED_LISTENERS
                    $patch: delete
