"""Failover and scale of the controllers."""
