# With compose.secure.yaml: the schema registry at https://localhost:8081, 8082 and 8083, with TLS and authentication.
#
#     podman-compose -f deploy/docker/compose.secure.yaml -f deploy/docker/compose.secure-registry.yaml up -d
#
# A node has the same port inside and outside its container, so that moldau's commands find it from both sides.
services:
  moldau-0:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: "https://:8081"}
    ports: ["127.0.0.1:8081:8081"]
  moldau-1:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: "https://:8082"}
    ports: ["127.0.0.1:8082:8082"]
  moldau-2:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: "https://:8083"}
    ports: ["127.0.0.1:8083:8083"]
