"""Test clients and helpers that several suites and benchmarks share."""
