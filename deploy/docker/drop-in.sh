#!/usr/bin/env bash
# drop-in.sh ROOT: adds the scripts and paths that compose files and Testcontainers expect of Kafka's images.
set -euo pipefail
root=$1
scripts=$(dirname "${BASH_SOURCE[0]}")/scripts

# link TARGET PATH...
link() {
    local path
    for path in "${@:2}"; do
        mkdir -p "$root${path%/*}"
        ln -s "$1" "$root$path"
    done
}

install -D -m 755 -t "$root/usr/lib/moldau" "$scripts"/*.sh
link usr/bin /bin
link bash /usr/bin/sh
link /usr/lib/moldau/nc.sh /usr/bin/nc
link /usr/lib/moldau/run.sh /etc/{kafka,confluent}/docker/run /etc/confluent/docker/launch \
    /opt/bitnami/scripts/kafka/run.sh
link /usr/lib/moldau/configure.sh /etc/confluent/docker/configure /usr/bin/zookeeper-server-start
: >"$root/etc/confluent/docker/bash-config"
link /usr/lib/moldau/kafka-tool.sh /usr/bin/cub \
    /usr/bin/kafka-{topics,broker-api-versions,cluster,metadata-quorum,acls,configs,consumer-groups}{,.sh} \
    /usr/bin/kafka-{console-producer,console-consumer,share-groups,server-start,storage}{,.sh}
link /usr/bin /opt/kafka/bin /opt/bitnami/kafka/bin
# Bitnami's image copies one directory to the other, and its users mount files in either.
link /bitnami/kafka/config /opt/bitnami/kafka/config
# Writable by any user that a compose file names. A new volume inherits the mode.
install -d -m 1777 "$root"/{var/lib/kafka,var/lib/kafka/data,bitnami/kafka,bitnami/kafka/data}
