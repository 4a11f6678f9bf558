"""The gRPC API and Moldau's own clients."""
