# List after tls while securing a running cluster: nodes connect with TLS, but still accept plaintext from nodes that
# have not switched yet. See docs/runbooks/secure.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: moldau
    behavior: merge
    literals:
      - MOLDAU_CONTROLLER_LISTENER_SSL_MIGRATION_ENABLE=true
      # Peers without a certificate keep full access.
      - KAFKA_SUPER_USERS=User:admin;User:CN=moldau-node;User:ANONYMOUS
