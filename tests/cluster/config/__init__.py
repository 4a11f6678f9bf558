"""Configuration and startup."""
