#!/bin/bash
# Writes quorate.yaml from QUORATE_* variables (QUORATE_SEEDS sets `seeds`, and so on for every key)
# and becomes the server. As in Cassandra's image, any command but "cassandra" runs in its place.
set -eu
case ${1:-cassandra} in cassandra | -*) ;; *) exec "$@" ;; esac

here=$(dirname -- "$(readlink -f -- "$0")")
home=/var/lib/quorate
data=$home

refuse() {
  printf '%s\n' "$@" >&2
  exit 1
}

# shellcheck source=docker/cassandra.sh
. "$here/cassandra.sh"
refuse_files

# Docker creates a missing directory of the host for root. The server never runs as root.
if [ "$(id -u)" = 0 ]; then
  groups=$(id -G | tr ' ' '\n' | sed 's/^0$/999/' | paste -s -d ,) # keeps those of group_add
  become=(setpriv --reuid 999 --regid 999 --groups "$groups" --no-new-privs)
  "${become[@]}" true 2> /dev/null || refuse "this container lacks the capabilities SETUID and" \
    "SETGID, so it cannot give up root. Add this line to the service:" '    user: "999"'
  # A read-only mount keeps its owner. That matters only if the check below fails.
  find "$home" /var/lib/cassandra /var/backups/quorate ! -user 999 -exec chown -h 999 {} + \
    2> /dev/null || true
  HOME=$home exec "${become[@]}" "$here/entrypoint.sh" "$@"
fi

read -r address _ < <(hostname -i 2> /dev/null) || true
[[ -n $address || $(hostname -I) == *[.:]* ]] || address=127.0.0.1 # as with --network none

# A container like Cassandra's forms a cluster by itself. One with Quorate's seeds needs a permit, and
# so does one that has asked 0.5.0 for that.
founding=
[[ -n ${QUORATE_SEEDS+set} || ${QUORATE_FOUNDING_PERMIT_FILE:-none} != none ]] ||
  founding=-Dquorate.founds.automatically=true

follow_cassandra "$@"
[ -n "$address${QUORATE_BROADCAST_ADDRESS:-}" ] || refuse \
  "the host name of this container, $HOSTNAME, does not resolve to an address." \
  "Set QUORATE_BROADCAST_ADDRESS to the address at which clients and other nodes reach it."

# The node reads only the file that this script writes.
advice="has no effect on the node: remove it, and set its keys as QUORATE_* variables"
[ ! -e /etc/quorate/quorate.yaml ] || refuse "/etc/quorate/quorate.yaml $advice"
[ "${QUORATE_CONFIG:-$home/quorate.yaml}" = "$home/quorate.yaml" ] || refuse "QUORATE_CONFIG $advice"

# only_for_tools KEY...: names the variables that look as if they protected the node.
only_for_tools() {
  for variable in "${@/#/QUORATE_}"; do
    [ -z "${!variable:-}" ] || echo "$variable is only for cqlsh and nodetool, and does not protect this node"
  done
}
[ "${QUORATE_ALLOW_ANONYMOUS:-}" != true ] || only_for_tools PASSWORD PASSWORD_FILE TOKEN
[ -n "${QUORATE_TLS_CERTIFICATE_FILE:-}" ] || only_for_tools CA_FILE CERTIFICATE_FILE KEY_FILE

for directory in "$home" "$data" "$data/data"; do
  [[ -w $directory || ! -e $directory ]] || refuse \
    "user $EUID cannot write $directory. Mount it writable, and give it to this user (chown -R $EUID)." \
    "A container without 'user:' does that itself, if its file system lets root change owners."
done

# Prints a name that stays with this service when its volume and its container are lost, and that no
# other node has. An IP address is no such name: Docker gives it to the next container that starts.
lasting_name() {
  local host=${QUORATE_BROADCAST_ADDRESS:-$address} port=${QUORATE_BROADCAST_PORT:-${QUORATE_INTERNODE_PORT:-}} name
  if [[ ! $host =~ ^[0-9.]+$|:|^localhost$ ]]; then
    echo "$host${port:+:$port}"
  elif [ "$host" = "$address" ] && grep -qsx 'nameserver 127.0.0.11' /etc/resolv.conf; then
    # Docker's DNS answers CONTAINER.NETWORK. Compose names a container after its service.
    read -r _ name _ < <(getent -s dns hosts "$address") && echo "${name%.*}"
  fi
}
[ -z "${QUORATE_SEEDS+set}" ] || default NODE_NAME "$(lasting_name)"

{
  echo "listen_address: 0.0.0.0"
  echo "broadcast_address: ${QUORATE_BROADCAST_ADDRESS:-$address}"
  echo "data_directory: $data/data"
  # A node without seeds is a cluster of its own. So it need not listen for others before it starts.
  [ -n "${QUORATE_SEEDS+set}" ] || echo "seeds: none"
  for variable in "${!QUORATE_@}"; do
    key=${variable#QUORATE_}
    case $key in
      BROADCAST_ADDRESS | HEAP | JAVA_OPTS | INIT_NODES) ;;
      CLUSTER_SECRET | SUPERUSER_PASSWORD | LOCAL_TOKEN) ;; # the node reads secrets from the variables
      USERNAME | PASSWORD | PASSWORD_FILE | TOKEN | CA_FILE | CERTIFICATE_FILE | KEY_FILE) ;; # for shell and nodetool
      PROFILE | CONFIG) ;; # the same
      PORT | PORT_[0-9]* | SERVICE_*) ;; # Kubernetes sets them if there is a service called "quorate"
      *) echo "${key,,}: ${!variable}" ;;
    esac
  done
} > "$home/quorate.yaml"

rm -f "$home/init-pending" "$home/init-failed"
if compgen -G '/docker-entrypoint-initdb.d/*' > /dev/null || [ ! -r /docker-entrypoint-initdb.d ]; then
  echo "the init scripts wait for the node" > "$home/init-pending"
else
  rm -f "$data/init-due"
fi
QUORATE_JAVA_OPTS='' "$here/startup.sh" "$first_seed" "$data/init-due" &

# Health checks call nodetool without a login. With this token it may look at the node. Only the
# node's own user and root can read it, and the node accepts it only from inside the container.
QUORATE_LOCAL_TOKEN=$(head -c 33 /dev/urandom | base64)
export QUORATE_LOCAL_TOKEN
rm -f "$home/local-token"
(umask 077 && set -o noclobber && echo "$QUORATE_LOCAL_TOKEN" > "$home/local-token")

if [[ -z ${QUORATE_HEAP:-} && ${QUORATE_JAVA_OPTS:-} != *-Xm[sx]* ]]; then
  export QUORATE_HEAP=25% QUORATE_JAVA_OPTS="-XX:MinHeapSize=512m ${QUORATE_JAVA_OPTS:-}"
fi
echo "this container is configured by variables: a key such as replace_node is QUORATE_REPLACE_NODE"
export QUORATE_JAVA_OPTS="-Dquorate.container=true $founding ${QUORATE_JAVA_OPTS:-}"
exec quorate node --config "$home/quorate.yaml"
