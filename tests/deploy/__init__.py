"""Tests of the image, manifests, alerts and dashboards in deploy/."""
