"""The soak test: every feature at once, under faults, for long enough to show leaks."""
