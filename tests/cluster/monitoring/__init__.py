"""Probes, metrics, logs and the console."""
