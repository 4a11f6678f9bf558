"""The controller quorum and cluster metadata."""
