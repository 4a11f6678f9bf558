"""Tests of whole processes, by subject."""
