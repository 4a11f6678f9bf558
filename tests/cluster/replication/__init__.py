"""Replication through stops, crashes and reassignments."""
