"""The failover lab."""
