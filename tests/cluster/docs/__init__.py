"""The commands and examples in the docs."""
