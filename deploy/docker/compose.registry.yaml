# With compose.yaml: the schema registry at http://localhost:8081, 8082 and 8083.
#
#     podman-compose -f deploy/docker/compose.yaml -f deploy/docker/compose.registry.yaml up -d
#
# A node has the same port inside and outside its container, so that moldau's commands find it from both sides.
services:
  moldau-0:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: ":8081"}
    ports: ["127.0.0.1:8081:8081"]
  moldau-1:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: ":8082"}
    ports: ["127.0.0.1:8082:8082"]
  moldau-2:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: ":8083"}
    ports: ["127.0.0.1:8083:8083"]
