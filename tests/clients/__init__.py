"""Suites for real Kafka clients."""
