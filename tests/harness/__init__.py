"""Starts, awaits and stops the brokers of all tests and benchmarks."""
