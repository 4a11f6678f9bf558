# Clients outside the cluster connect to the machines themselves: port 31090 leads to moldau-0, 31091 to
# moldau-1 and so on. Before you scale beyond three pods, add to services.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../external-listener
resources:
  - services.yaml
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
                  # Named here too, so that these stay before what refers to them.
                  - name: NAMESPACE
                  - name: CLIENT_LISTENERS
                  - name: CLIENT_ADDRESSES
                  - name: MACHINE
                    valueFrom:
                      fieldRef:
                        fieldPath: status.hostIP
                  # The brackets are for an IPv6 address.
                  - name: KAFKA_ADVERTISED_LISTENERS
                    value: $(CLIENT_ADDRESSES),EXTERNAL://[$(MACHINE)]:{31090+ordinal},CONTROLLER://{pod}.moldau-nodes:19092
