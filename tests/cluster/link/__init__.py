"""The schema registry, and the validation of records against it."""
