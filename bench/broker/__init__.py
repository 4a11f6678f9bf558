"""Throughput and latency of one broker, and the stalls of its event loops."""
