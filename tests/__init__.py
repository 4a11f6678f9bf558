"""Tests that span folders. Modules are imported from the root of the repository: tests.harness.ports."""
