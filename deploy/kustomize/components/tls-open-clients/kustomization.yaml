# List after tls while securing a running cluster: plaintext clients are still accepted until they have moved to port
# 9093, and nodes start to accept TLS. See docs/runbooks/secure.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: moldau
    behavior: merge
    literals:
      - KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      - MOLDAU_CONTROLLER_LISTENER_SSL_MIGRATION_ENABLE=true
      # Anonymous clients keep full access.
      - KAFKA_SUPER_USERS=User:admin;User:CN=moldau-node;User:ANONYMOUS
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
            containers:
              - name: moldau
                env:
                  # Repeated here so that it precedes the variables that refer to it.
                  - name: NAMESPACE
                  # Commands in the pods use the first listener.
                  - name: CLIENT_LISTENERS
                    value: SASL_SSL://:9093,PLAINTEXT://:9092
                  - name: CLIENT_ADDRESSES
                    value: SASL_SSL://{pod}.moldau-nodes.$(NAMESPACE).svc:9093,PLAINTEXT://{pod}.moldau-nodes.$(NAMESPACE).svc:9092
                ports:
                  - name: kafka
                    containerPort: 9092
  - target:
      kind: Service
      name: moldau(-nodes)?
    patch: |-
      apiVersion: v1
      kind: Service
      metadata:
        name: moldau
      spec:
        ports:
          - name: kafka
            port: 9092
            targetPort: kafka
  - target:
      kind: NetworkPolicy
      name: moldau
    patch: |-
      - op: add
        path: /spec/ingress/0/ports/-
        value:
          port: kafka
