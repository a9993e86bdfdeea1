# For applications in containers of the same network: drivers learn the addresses of the containers,
# and not the ports of the host. docs/guide/containers.md has the commands.

services:
  node1:
    environment: {QUORATE_BROADCAST_RPC_ADDRESS: 172.30.0.11, QUORATE_BROADCAST_RPC_PORT: 9042}
  node2:
    environment: {QUORATE_BROADCAST_RPC_ADDRESS: 172.30.0.12, QUORATE_BROADCAST_RPC_PORT: 9042}
  node3:
    environment: {QUORATE_BROADCAST_RPC_ADDRESS: 172.30.0.13, QUORATE_BROADCAST_RPC_PORT: 9042}
