"""Benchmarks, by subject. ./dev bench runs them."""
