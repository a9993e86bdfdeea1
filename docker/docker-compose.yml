# Three nodes: docker compose -f docker/docker-compose.yml up -d
# With Prometheus (localhost:9090) and Grafana (localhost:3000): add --profile monitoring before "up".
# CQL at 172.30.0.11-13:9042, and at localhost:9042-9044. The admin ports are localhost:7080-7082.
# These nodes need no login, so their ports are published on the loopback address only.
# docker-compose.secure.yml adds logins and TLS.
version: "3.8"

x-node: &node
  image: ${QUORATE_IMAGE:-quorate:latest}
  environment: &environment
    QUORATE_SEEDS: "[172.30.0.11, 172.30.0.12, 172.30.0.13]"
    QUORATE_ALLOW_ANONYMOUS: "true"
    # The browser is outside of the container. Both ports are published to the same addresses.
    QUORATE_QUERY_EDITOR: anywhere
    # Names under which other containers, such as Prometheus, may ask the admin port.
    QUORATE_ADMIN_HOST_NAMES: "[node1, node2, node3]"

services:
  node1:
    <<: *node
    ports: ["127.0.0.1:9042:9042", "127.0.0.1:7080:7080"]
    volumes: ["node1:/var/lib/quorate"]
    networks: {quorate: {ipv4_address: 172.30.0.11}}
  node2:
    <<: *node
    ports: ["127.0.0.1:9043:9042", "127.0.0.1:7081:7080"]
    volumes: ["node2:/var/lib/quorate"]
    networks: {quorate: {ipv4_address: 172.30.0.12}}
  node3:
    <<: *node
    ports: ["127.0.0.1:9044:9042", "127.0.0.1:7082:7080"]
    volumes: ["node3:/var/lib/quorate"]
    networks: {quorate: {ipv4_address: 172.30.0.13}}

  prometheus:
    image: prom/prometheus:v2.53.0
    profiles: [monitoring]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../docs/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
    networks: [quorate]
  grafana:
    image: grafana/grafana:11.3.0
    profiles: [monitoring]
    environment:
      # Everybody who reaches the port may look, without a login.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/quorate.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./monitoring/grafana/datasource.yml:/etc/grafana/provisioning/datasources/quorate.yml:ro
      - ./monitoring/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/quorate.yml:ro
      - ../docs/monitoring/grafana-dashboard.json:/var/lib/grafana/dashboards/quorate.json:ro
    networks: [quorate]

networks:
  quorate:
    ipam:
      config: [{subnet: 172.30.0.0/24}]

volumes: {node1: {}, node2: {}, node3: {}}
