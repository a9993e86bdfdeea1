#!/bin/bash
# Writes quorate.yaml from QUORATE_* variables (QUORATE_SEEDS sets `seeds`, and so on for every key)
# and becomes the server.
set -eu
data=/var/lib/quorate
address=$(hostname -i | awk '{print $1}')
{
  echo "listen_address: 0.0.0.0"
  echo "broadcast_address: ${QUORATE_BROADCAST_ADDRESS:-$address}"
  echo "data_directory: $data/data"
  # A node without seeds is a cluster of its own. So it need not listen for others before it starts.
  [ -n "${QUORATE_SEEDS+set}" ] || echo "seeds: none"
  env | sed -n 's/^QUORATE_\([A-Z0-9_]*\)=\(.*\)$/\1 \2/p' | while read -r key value; do
    case $key in
      BROADCAST_ADDRESS | HEAP | JAVA_OPTS) ;;
      CLUSTER_SECRET | SUPERUSER_PASSWORD) ;; # the node reads secrets from the variables
      USERNAME | PASSWORD | PASSWORD_FILE | TOKEN | CA_FILE | CERTIFICATE_FILE | KEY_FILE) ;; # for shell and nodetool
      PROFILE | CONFIG) ;; # the same
      PORT | SERVICE_*) ;; # Kubernetes sets them if there is a service called "quorate"
      *) echo "$(echo "$key" | tr '[:upper:]' '[:lower:]'): $value" ;;
    esac
  done
} > "$data/quorate.yaml"
if [[ -z ${QUORATE_HEAP:-} && ${QUORATE_JAVA_OPTS:-} != *-Xm[sx]* ]]; then
  export QUORATE_HEAP=25% QUORATE_JAVA_OPTS="-XX:MinHeapSize=512m ${QUORATE_JAVA_OPTS:-}"
fi
exec quorate node --config "$data/quorate.yaml"
