"""The benchmark of consumer groups and share groups."""
