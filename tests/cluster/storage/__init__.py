"""Logs on disk: damage, compaction and syncs."""
