"""Arguments, loads and reporting that the benchmarks share."""
