# Rejects unsafe scale-downs of every Moldau in a Kubernetes cluster (1.30 or later). These objects are cluster-scoped,
# so no overlay includes them: an administrator applies this folder once. docs/runbooks/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - policy.yaml
  - binding.yaml
