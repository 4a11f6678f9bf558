"""The Kafka protocol: bad input, old versions, limits and quotas."""
