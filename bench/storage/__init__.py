"""Many partitions, and log compaction."""
