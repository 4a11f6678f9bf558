"""The cost of TLS, authentication, ACLs and quotas."""
