"""The cost of replication, and recovery from faults."""
