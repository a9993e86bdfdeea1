# Adds logins and TLS to docker-compose.yml. docs/guide/containers.md has the commands.
version: "3.8"

x-node: &node
  depends_on:
    certificates: {condition: service_completed_successfully}
  volumes: ["certificates:/etc/quorate:ro"]
  environment:
    QUORATE_ALLOW_ANONYMOUS: "false"
    QUORATE_SUPERUSER_PASSWORD: ${QUORATE_SUPERUSER_PASSWORD:?set it to the password of admin}
    QUORATE_TLS_CERTIFICATE_FILE: /etc/quorate/node-172.30.0.11.crt
    QUORATE_TLS_KEY_FILE: /etc/quorate/node-172.30.0.11.key
    QUORATE_TLS_CA_FILE: /etc/quorate/ca.crt
    QUORATE_CLIENT_TLS: required
    QUORATE_ADMIN_TLS: required
    # For cqlsh and nodetool in the containers.
    QUORATE_USERNAME: admin
    QUORATE_PASSWORD: ${QUORATE_SUPERUSER_PASSWORD}
    QUORATE_CA_FILE: /etc/quorate/ca.crt

services:
  # Makes one certificate for all nodes, once. The key of the authority is not kept.
  certificates:
    image: ${QUORATE_IMAGE:-quorate:latest}
    network_mode: none
    healthcheck: {disable: true}
    volumes: ["certificates:/var/lib/quorate"]
    working_dir: /var/lib/quorate
    entrypoint:
      - bash
      - -ec
      - >-
        [ -f ca.crt ] || quorate certificates --dir .
        --node 172.30.0.11,172.30.0.12,172.30.0.13,node1,node2,node3,localhost,127.0.0.1;
        rm -f ca.key
  node1: *node
  node2: *node
  node3: *node

volumes: {certificates: {}}
