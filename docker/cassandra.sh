# shellcheck shell=bash disable=SC2034,SC2154 # a part of entrypoint.sh, with its variables
# Turns the conventions of Cassandra's official image into QUORATE_* variables, or refuses them.

volume=/var/lib/cassandra
is_cassandra= # set if the container was configured for Cassandra
first_seed=   # the host whose cluster this node joins; empty if there is none
unused=()     # the settings without an effect

# default KEY VALUE: a QUORATE_* variable of the user comes first.
default() {
  local variable=QUORATE_$1
  [[ -z $2 || -n ${!variable+set} ]] || export "$variable=$2"
}

refuse_protection() {
  refuse "$1 has no effect in Quorate: remove it. QUORATE_SUPERUSER_PASSWORD turns on logins," \
    "QUORATE_TLS_* encryption, and QUORATE_AUDIT_* the audit log (guide: containers.md)"
}

follow_cassandra() {
  local variable
  for variable in "${!CASSANDRA_@}"; do
    case ${variable#CASSANDRA_} in
      PORT | PORT_[0-9]* | SERVICE_*) continue ;; # from Kubernetes, for a service called "cassandra"
      SEEDS | CLUSTER_NAME | NUM_TOKENS | ENDPOINT_SNITCH | DC | RACK) ;;
      LISTEN_ADDRESS | BROADCAST_ADDRESS | RPC_ADDRESS | BROADCAST_RPC_ADDRESS) ;;
      CONF | CONFIG) refuse "$variable: Quorate does not read Cassandra's files. Use QUORATE_* variables" ;;
      PASSWORD | *_PASSWORD) [ -z "${!variable}" ] || refuse_protection "$variable" ;;
      *PASSWORD* | *AUTHENTICAT* | *AUTHORIZ* | *ENCRYPT* | *SSL* | *TLS* | *KEYSTORE* | *TRUSTSTORE* | *AUDIT*)
        case ${!variable} in '' | *[Aa]llowAll* | none | false | no) ;; *) refuse_protection "$variable" ;; esac ;;
      NAME) : "${CASSANDRA_SEEDS:=cassandra}" ;; # from docker run --link NAME:cassandra
      *) unused+=("$variable") ;; # as in Cassandra's image
    esac
    is_cassandra=yes
  done
  follow_options "$@"
  follow_volume
  [ ${#unused[@]} -eq 0 ] || echo "without effect in Quorate: ${unused[*]}"
  [ -n "$is_cassandra" ] || return 0

  local name=${CASSANDRA_CLUSTER_NAME:-} quote="'"
  case $name in \"*\" | \'*\') name=${name:1:${#name}-2} ;; esac # in Cassandra's image, YAML removes them
  default CLUSTER_NAME "${name:+$quote${name//$quote/$quote$quote}$quote}"
  default NUM_TOKENS "${CASSANDRA_NUM_TOKENS:-}"
  follow_snitch
  follow_addresses
  require_security
  follow_seeds
}

# The arguments of "cassandra", and the options for its JVM.
follow_options() {
  local option options
  if [ "${1:-}" = cassandra ]; then
    shift
    [[ " $* " =~ \ -(R?fR?|v)\  ]] || refuse "Quorate does not run in the background: use 'cassandra -f'"
  fi
  read -r -d '' -a options < <(printf '%s %s\0' "${JVM_OPTS:-}" "${JVM_EXTRA_OPTS:-}")
  [ -z "${MAX_HEAP_SIZE:-}" ] || options=("-Xmx$MAX_HEAP_SIZE" "${options[@]}")
  for option in "${options[@]}" "$@"; do
    case $option in
      -f | -R | -Rf | -fR) ;;
      -v) exec quorate --version ;;
      -Xmx*) default HEAP "${option#-Xmx}" ;;
      -Dcassandra.replace_address=* | -Dcassandra.replace_address_first_boot=*)
        default REPLACE_NODE "${option#*=}" ;;
      -Dcom.sun.management.jmxremote.authenticate=true | -Dcom.sun.management.jmxremote.ssl=true | \
        -Dcassandra.jmx.authorizer=* | -Dcassandra.jmx.remote.login.config=*)
        refuse_protection "${option%%=*}" ;;
      # These tune Cassandra's memory, its JMX port, or the time of its start.
      -Xm[sn]* | -Dcom.sun.management.jmxremote* | -Djava.rmi.* | -Dcassandra.jmx.* | \
        -Dcassandra.skip_wait_for_gossip_to_settle=* | -Dcassandra.initial_token=* | \
        -Dcassandra.ring_delay_ms=* | -Dcassandra.consistent.rangemovement=* | \
        -Dcassandra.load_ring_state=* | -Dcassandra.superuser_setup_delay_ms=*)
        unused+=("${option%%=*}") ;;
      -Dcassandra.*) refuse "Quorate has no ${option%%=*}: remove it, or use a QUORATE_* variable" ;;
      *) refuse "${option%%=*} is an option for Cassandra: remove it. QUORATE_JAVA_OPTS has those for Quorate's JVM" ;;
    esac
    is_cassandra=yes
  done
  for option in HEAP_NEWSIZE MAX_DIRECT_MEMORY_SIZE LOCAL_JMX; do
    [ -z "${!option:-}" ] || unused+=("$option")
  done
}

# The mounted files that a node cannot use. Their owners have not been changed yet.
refuse_files() {
  local file
  for file in /etc/cassandra/* /opt/cassandra/conf/*; do
    [ ! -e "$file" ] || refuse "Quorate does not read $file, which may turn on logins or TLS." \
      "Remove it, and set its keys as QUORATE_* variables (guide: containers.md)"
  done
  for file in /bitnami /bitnami/cassandra /opt/cassandra/data; do
    ! is_mounted $file || refuse "Quorate keeps no data in $file: mount that volume at $home"
  done
  [[ ! -e $volume/data/system_schema || -e $home/data/identity ]] ||
    refuse "$volume has the files of Cassandra, which a node cannot open." \
      "Mount an empty volume; 'quorate migrate' copies the rows (guide: migrate.md)"
}

follow_volume() {
  is_mounted "$volume" || is_mounted "$volume/data" || return 0
  if [ -e "$home/data/identity" ]; then
    echo "the data stays in $home, because this node was created there; $volume is not used"
    return 0
  fi
  is_cassandra=yes
  data=$volume
  is_mounted "$volume" || return 0 # only data/ is mounted, so backups stay in $home
  default BACKUP_DIRECTORY "$data/backups"
  # A directory would switch the audit log on.
  [[ ${QUORATE_ALLOW_ANONYMOUS:-} == true && -z ${!QUORATE_AUDIT_*} ]] || default AUDIT_DIRECTORY "$data/audit"
}

is_mounted() {
  grep -Eq "^([^ ]+ ){4}$1 " /proc/self/mountinfo
}

# Applications name the data centre that Cassandra had, which depends on the snitch.
follow_snitch() {
  local snitch=${CASSANDRA_ENDPOINT_SNITCH:-SimpleSnitch}
  case ${snitch#org.apache.cassandra.locator.} in
    GossipingPropertyFileSnitch)
      default DATACENTER "${CASSANDRA_DC:-dc1}"
      default RACK "${CASSANDRA_RACK:-rack1}" ;;
    SimpleSnitch)
      if [[ ${CASSANDRA_DC:-datacenter1} != datacenter1 || ${CASSANDRA_RACK:-rack1} != rack1 ]]; then
        echo "as in Cassandra, CASSANDRA_DC and CASSANDRA_RACK have no effect without" \
          "CASSANDRA_ENDPOINT_SNITCH=GossipingPropertyFileSnitch"
      fi ;;
    *) refuse "Quorate has no $snitch: set CASSANDRA_ENDPOINT_SNITCH=GossipingPropertyFileSnitch," \
      "and name the place in CASSANDRA_DC and CASSANDRA_RACK" ;;
  esac
}

follow_addresses() {
  local broadcast=${CASSANDRA_BROADCAST_ADDRESS:-${CASSANDRA_LISTEN_ADDRESS:-auto}}
  [ "$broadcast" != auto ] || broadcast=$address
  default BROADCAST_ADDRESS "$broadcast"
  [ "${CASSANDRA_LISTEN_ADDRESS:-auto}" = auto ] ||
    echo "in spite of CASSANDRA_LISTEN_ADDRESS, the node listens on all addresses of its container"
  default BROADCAST_RPC_ADDRESS "${CASSANDRA_BROADCAST_RPC_ADDRESS:-}"
  [ "${CASSANDRA_RPC_ADDRESS:-0.0.0.0}" = 0.0.0.0 ] || refuse \
    "remove CASSANDRA_RPC_ADDRESS: Quorate listens on all addresses of its container"
}

# Cassandra's image needs no login. A Quorate node is open only if its user says so.
require_security() {
  local key
  for key in ALLOW_ANONYMOUS SUPERUSER_PASSWORD{,_FILE} CLUSTER_SECRET{,_FILE} TLS_CA_FILE; do
    key=QUORATE_$key
    [ -z "${!key:-}" ] || return 0
  done
  refuse "Cassandra's image lets in everyone who reaches it. For the same in Quorate, add this line" \
    "to the environment of each node:" \
    '    QUORATE_ALLOW_ANONYMOUS: "true"' \
    "In a list, or after 'docker run -e', write QUORATE_ALLOW_ANONYMOUS=true. To require logins, set" \
    "QUORATE_SUPERUSER_PASSWORD, and the same QUORATE_CLUSTER_SECRET (openssl rand -hex 32) on all nodes." \
    "Logins also need a certificate in QUORATE_TLS_*, or QUORATE_CLIENT_TLS=off."
}

# Quorate's seeds all have to run at the first start. But with Cassandra, each container often waits
# until the one before it is healthy. So the first seed forms the cluster alone, and the others join.
# Its node waits for the seeds that come before its own address, in case they have a cluster already.
follow_seeds() {
  local seed host found own full_name given voter='' awaited=() skipped=()
  [ -z "${QUORATE_SEEDS+set}" ] || return 0
  read -r -a given < <(echo "${CASSANDRA_SEEDS:-}" | tr ",\"'\n" '    '; echo)
  if [ ${#given[@]} -eq 0 ]; then
    # Other nodes can join, unless their port would be a way around the login.
    [[ ${QUORATE_ALLOW_ANONYMOUS:-} != true &&
      -z ${QUORATE_CLUSTER_SECRET:-}${QUORATE_CLUSTER_SECRET_FILE:-}${QUORATE_TLS_CA_FILE:-} ]] ||
      default SEEDS "[\"$QUORATE_BROADCAST_ADDRESS\"]"
    return 0
  fi
  own=" $QUORATE_BROADCAST_ADDRESS $HOSTNAME 127.0.0.1 $(hostname -I) $(addresses "$QUORATE_BROADCAST_ADDRESS") "
  full_name=$(hostname -f 2> /dev/null || true) # a pod may have no DNS entry before it is ready
  given=("${given[@]%:7000}")
  for seed in "${given[@]}"; do
    found=$(addresses "$seed")
    if [[ $found == *' '* ]]; then
      : # a service with several containers
    elif [[ $own == *" ${found:-unknown} "* || $full_name. == "${seed%.}".* ]]; then
      found=$QUORATE_BROADCAST_ADDRESS
    else
      found=$seed
    fi
    for host in $found; do
      [[ $own != *" $host "* ]] || host=$QUORATE_BROADCAST_ADDRESS
      voter=${voter:-$host}
      if [[ $voter == "$QUORATE_BROADCAST_ADDRESS" ]] &&
        { [ "$host" = "$voter" ] || may_skip "$seed" "$host" "${given[0]}"; }; then
        skipped+=("$host")
      else
        awaited+=("$host")
      fi
    done
  done
  [ "$voter" = "$QUORATE_BROADCAST_ADDRESS" ] || first_seed=$voter
  printf -v seed '"%s", ' "${awaited[@]}" "${skipped[@]}"
  default SEEDS "[${seed%, }]"
  default METADATA_VOTERS "[\"$voter\"]"
}

# may_skip SEED HOST FIRST_SEED: succeeds if the first seed may form a cluster without the host.
# The host must be stopped. If it has an older cluster after all, the node stops when that calls.
may_skip() {
  ! grep -qsx 'state member' "$data/data/identity" || return 0 # a member forms no cluster
  [ "$1" != "$3" ] && ! may_run "$2"
}

# may_run HOST: fails if for 10 s the name is unknown, or the network rejects each connection. A host
# that is silent may run, so a slow link only makes the first seed wait.
may_run() {
  local port=${QUORATE_INTERNODE_PORT:-7000} host=$1 deadline=$((SECONDS + 10)) status
  [[ $host != *:* ]] || port=${host##*:} host=${host%:*}
  while true; do
    status=0
    # shellcheck disable=SC2016 # the inner shell expands them
    [ -n "$(addresses "$host")" ] && timeout 5 bash -c ': <> "/dev/tcp/$0/$1"' "$host" "$port" 2> /dev/null ||
      status=$?
    [ $status = 1 ] || return 0
    [ $SECONDS -lt $deadline ] || return 1
    sleep 0.2
  done
}

# Prints the IPv4 addresses of a host, the lowest first; none if its container does not run yet.
addresses() {
  getent ahostsv4 "$1" | cut -d ' ' -f 1 | sort -uV | paste -s -d ' '
}
