"""Compatibility with the interfaces and data of earlier releases."""
