"""TLS, authentication, authorization and auditing."""
