# Use with tls: cert-manager creates and renews the secret moldau-tls. Clients trust its ca.crt.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - certificates.yaml
