#!/bin/bash
# moldau serve, with the configuration file and the volume that are mounted where Kafka's images expect them.
set -euo pipefail
default_data=/var/lib/moldau

refuse() {
    printf 'error: %s\n' "$*" >&2
    exit 1
}

warn() {
    printf 'warning: %s\n' "$*" >&2
}

# The value of an option's variable, by the prefixes' order of precedence.
option() {
    local name
    for name in {MOLDAU,KAFKA_CFG,KAFKA}_"$1"; do
        [[ -z ${!name-} ]] || { printf '%s' "${!name}" && return; }
    done
}

is_mounted() {
    grep -qF " $1 " /proc/self/mountinfo
}

find_config() {
    local file
    for file in {/mnt/shared/config,/bitnami/kafka/config,/etc/kafka/docker}/server.properties; do
        [[ ! -e $file ]] || { printf '%s' "$file" && return; }
    done
}

# Switches to a mounted volume, unless the image's default directory is mounted or in use.
choose_data_directory() {
    [[ ${KAFKA_LOG_DIRS-} == "$default_data" && ! -e $default_data/meta.properties ]] || return 0
    if is_mounted $default_data; then
        return
    elif [[ -n $(option LOG_DIR) ]] || { [[ -n $config ]] && grep -qE '^\s*log\.dirs?\s*=' "$config"; }; then
        unset KAFKA_LOG_DIRS
    elif is_mounted /bitnami || is_mounted /bitnami/kafka || is_mounted /bitnami/kafka/data; then
        KAFKA_LOG_DIRS=/bitnami/kafka/data
    elif is_mounted /var/lib/kafka || is_mounted /var/lib/kafka/data || [[ ! -w $default_data ]]; then
        KAFKA_LOG_DIRS=/var/lib/kafka/data
    fi
}

# Bitnami's image runs the KAFKA_*_COMMAND variables to compute option values.
run_option_commands() {
    local name command value
    for name in NODE_ID BROKER_ID CONTROLLER_QUORUM_VOTERS; do
        command=KAFKA_${name}_COMMAND
        [[ -n ${!command-} ]] || continue
        value=$(bash -c "${!command}") || refuse "$command failed; set KAFKA_$name instead"
        export "KAFKA_CFG_$name=$value"
        unset "$command"
    done
}

user_line() {
    printf 'add  user: "%s"  to the service' "$(stat -c %u:%g "$1")"
}

# Kafka's images run as user 1000 or 1001, so existing volumes are owned by that user.
check_permissions() {
    local path=$1 file
    while [[ $path == /?* && ! -e $path ]]; do path=${path%/*}; done
    if [[ $path == /?* && ! -w $path ]]; then
        refuse "user $UID can't write to $path: $(user_line "$path"), or mount a writable volume at $1"
    fi
    for file in /etc/kafka/secrets{,/*} /bitnami/kafka/config/certs{,/*}; do
        [[ ! -e $file || -r $file ]] || warn "user $UID can't read $file: if it is needed, $(user_line "$file")"
    done
}

# Without this check, each broker of a ZooKeeper-based cluster would form a separate cluster.
check_zookeeper() {
    [[ -n $(option ZOOKEEPER_CONNECT) && -z $(option CONTROLLER_QUORUM_VOTERS) ]] || return 0
    local replicas
    replicas="$(option OFFSETS_TOPIC_REPLICATION_FACTOR) $(option DEFAULT_REPLICATION_FACTOR)"
    [[ $replicas == *[2-9]* || $(option BROKER_ID) == [2-9] ]] || return 0
    refuse "ZooKeeper is not used, so brokers find each other only as controllers. On each, set" \
        "KAFKA_CONTROLLER_QUORUM_VOTERS=1@HOST1:9094,2@HOST2:9094,3@HOST3:9094 with their ids and hosts, and add" \
        "CONTROLLER://:9094 to KAFKA_LISTENERS. If this broker is alone, remove KAFKA_ZOOKEEPER_CONNECT."
}

# Checks for first-start features of Kafka's images that this image lacks.
check_first_start() {
    check_zookeeper
    if compgen -G '/docker-entrypoint-initdb.d/*.sh' >/dev/null; then
        refuse "scripts in /docker-entrypoint-initdb.d are not run: remove that mount, and run them in a service" \
            "of their own"
    fi
    [[ -z $config ]] || return 0
    if [[ ${KAFKA_CFG_LISTENERS-}${KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP-} == *SASL_* ]] &&
        ! compgen -e | grep -qE 'CLIENT_PASSWORDS|JAAS_CONFIG|INITIAL_USERS|^KAFKA_OPTS$'; then
        warn "there is no default user: set KAFKA_CLIENT_USERS=NAME and KAFKA_CLIENT_PASSWORDS=PASSWORD"
    fi
    if [[ -z $(option ADVERTISED_LISTENERS)$(option LISTENERS) && $HOSTNAME =~ ^[0-9a-f]{12}$ ]]; then
        warn "clients are directed to $HOSTNAME; for clients outside of containers, set" \
            "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092"
    fi
}

# Arguments may set any option, so with arguments the steps below are skipped.
(($# == 0)) || exec /usr/bin/moldau serve "$@"

config=$(find_config)
run_option_commands
choose_data_directory
data=$(option LOG_DIRS)
data=${data%%,*}
check_permissions "$data"
[[ -z $data || -e $data/meta.properties ]] || check_first_start
exec /usr/bin/moldau serve ${config:+--config "$config"}
