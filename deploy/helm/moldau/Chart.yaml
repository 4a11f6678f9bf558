apiVersion: v2
name: moldau
description: An event-streaming cluster that Kafka clients use unchanged
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.25.0-0"
