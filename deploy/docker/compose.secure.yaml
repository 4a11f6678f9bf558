# The three nodes of compose.yaml, with TLS, client authentication and ACLs. Create the folder `users` first, as
# described in docs/runbooks/containers.md:
#
#     podman-compose -f deploy/docker/compose.secure.yaml up -d          # or: docker compose
name: moldau-secure

x-node: &node
  environment:
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:SASL_SSL,NETWORK:SASL_SSL,CONTROLLER:SSL
    KAFKA_SSL_KEYSTORE_LOCATION: /etc/moldau/tls/moldau-node.pem
    KAFKA_SSL_TRUSTSTORE_LOCATION: /etc/moldau/tls/ca.pem
    KAFKA_HTTP_LISTENER: https://:9644
    KAFKA_SASL_ENABLED_MECHANISMS: SCRAM-SHA-256,SCRAM-SHA-512
    KAFKA_AUTHORIZER_CLASS_NAME: org.apache.kafka.metadata.authorizer.StandardAuthorizer
    KAFKA_SUPER_USERS: User:admin;User:CN=moldau-node
    KAFKA_INITIAL_USERS_FILE: /etc/moldau/users/initial.users
    # For commands in the containers: the health check, and podman exec moldau-secure_moldau-0_1 moldau cluster status.
    MOLDAU_BROKERS: localhost:29092
    MOLDAU_COMMAND_CONFIG: /etc/moldau/users/client.properties
  volumes: ["tls:/etc/moldau/tls:ro", "${MOLDAU_USERS:-./users}:/etc/moldau/users:ro"]

services:
  # Creates a CA and a certificate signed by it, then exits. Run again, it renews the certificate, and the nodes reload
  # it automatically. The nodes don't depend on this service, as podman would then not restart them after a crash: a
  # node that starts too early exits and is restarted.
  certificates:
    image: ${MOLDAU_IMAGE:-moldau}
    command:
      [certificate, make, moldau-node, --dir, /var/lib/moldau, --host, localhost, --host, 127.0.0.1,
       --host, moldau-0, --host, moldau-1, --host, moldau-2]
    volumes: ["tls:/var/lib/moldau"]
    read_only: true
  moldau-0:
    extends: {file: compose.yaml, service: moldau-0}
    <<: *node
  moldau-1:
    extends: {file: compose.yaml, service: moldau-1}
    <<: *node
  moldau-2:
    extends: {file: compose.yaml, service: moldau-2}
    <<: *node

volumes:
  tls:
  data-0:
  data-1:
  data-2:
