"""Throughput, latency and recovery of transactions."""
