# With compose.yaml: the schema registry at http://localhost:8081, 8182 and 8183.
#
#     podman-compose -f deploy/docker/compose.yaml -f deploy/docker/compose.registry.yaml up -d
#
# A node has the same port inside and outside its container, so that moldau's commands find it from both sides.
services:
  moldau-0:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: ":8081"}
    ports: ["127.0.0.1:8081:8081"]
  moldau-1:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: ":8182"}
    ports: ["127.0.0.1:8182:8182"]
  moldau-2:
    environment: {KAFKA_SCHEMA_REGISTRY_LISTENER: ":8183"}
    ports: ["127.0.0.1:8183:8183"]
