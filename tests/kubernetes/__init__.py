"""Tests of the manifests on a real Kubernetes cluster."""
