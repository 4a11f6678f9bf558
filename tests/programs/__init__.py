"""Exactly-once programs that run while brokers are killed."""
