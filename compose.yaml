# Three nodes: docker compose up -d. The first start builds the image from the sources.
# CQL is at 127.0.0.1:9042-9044, and the consoles are at http://127.0.0.1:7080-7082.
# Other containers of the network "quorate" find CQL at node1:9042, node2:9042 and node3:9042.
# These nodes need no login, so their ports are published on the loopback address only.
# docs/guide/containers.md has the variants: monitoring, logins and TLS, two data centres.

x-node: &node
  image: ${QUORATE_IMAGE:-quorate:latest}
  pull_policy: never # node1 builds it
  restart: unless-stopped
  stop_grace_period: 2m # a node finishes its requests before it stops
  mem_limit: 1g # twice the heap: the rest is for the JVM and the page cache

x-environment: &environment
  QUORATE_HEAP: 512m
  QUORATE_SEEDS: "[172.30.0.11, 172.30.0.12, 172.30.0.13]"
  # For a trial only: nodes that have all lost their volumes form an empty cluster without a permit.
  QUORATE_JAVA_OPTS: -Dquorate.founds.automatically=true
  QUORATE_ALLOW_ANONYMOUS: "true"
  # The browser is outside of the container. Both ports are published to the same addresses.
  QUORATE_QUERY_EDITOR: anywhere
  # Names under which other containers, such as Prometheus, may ask the admin port.
  QUORATE_ADMIN_HOST_NAMES: "[node1, node2, node3]"
  # Drivers on the host arrive at this port, and learn the published ports of all nodes. Drivers in
  # containers arrive at 9042, and learn the addresses of the containers.
  QUORATE_EXTERNAL_TRANSPORT_PORT: 19042
  QUORATE_BROADCAST_RPC_ADDRESS: 127.0.0.1
  QUORATE_BACKUP_DIRECTORY: /var/backups/quorate

# A node that has lost its volume takes its own place again, by its QUORATE_NODE_NAME.
services:
  node1:
    <<: *node
    build:
      context: .
      dockerfile: docker/Dockerfile
      args: [BASE, BUILDER]
    environment: {<<: *environment, QUORATE_NODE_NAME: node1, QUORATE_BROADCAST_RPC_PORT: 9042}
    ports: ["127.0.0.1:9042:19042", "127.0.0.1:7080:7080"]
    volumes: ["node1:/var/lib/quorate", "backups:/var/backups/quorate"]
    networks: {quorate: {ipv4_address: 172.30.0.11}}
  node2:
    <<: *node
    environment: {<<: *environment, QUORATE_NODE_NAME: node2, QUORATE_BROADCAST_RPC_PORT: 9043}
    ports: ["127.0.0.1:9043:19042", "127.0.0.1:7081:7080"]
    volumes: ["node2:/var/lib/quorate", "backups:/var/backups/quorate"]
    networks: {quorate: {ipv4_address: 172.30.0.12}}
  node3:
    <<: *node
    environment: {<<: *environment, QUORATE_NODE_NAME: node3, QUORATE_BROADCAST_RPC_PORT: 9044}
    ports: ["127.0.0.1:9044:19042", "127.0.0.1:7082:7080"]
    volumes: ["node3:/var/lib/quorate", "backups:/var/backups/quorate"]
    networks: {quorate: {ipv4_address: 172.30.0.13}}

  prometheus:
    image: prom/prometheus:v3.17.0
    profiles: [monitoring]
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./docker/monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./docs/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
    networks: [quorate]
  grafana:
    image: grafana/grafana:13.4.1-distroless
    profiles: [monitoring]
    restart: unless-stopped
    environment:
      # Everybody who reaches the port may look, without a login.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/quorate.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./docker/monitoring/grafana/datasource.yml:/etc/grafana/provisioning/datasources/quorate.yml:ro
      - ./docker/monitoring/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/quorate.yml:ro
      - ./docs/monitoring/grafana-dashboard.json:/var/lib/grafana/dashboards/quorate.json:ro
    networks: [quorate]

networks:
  quorate:
    ipam:
      # Other containers get addresses from the upper half, so they cannot take that of a node.
      config: [{subnet: 172.30.0.0/24, ip_range: 172.30.0.128/25}]

volumes: {node1: {}, node2: {}, node3: {}, backups: {}}
