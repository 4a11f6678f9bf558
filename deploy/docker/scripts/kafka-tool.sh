#!/bin/bash
# Linked under the names of Kafka's tools. Translates the commands that health checks and init containers commonly use
# to moldau; for anything else, prints the command to use instead.
set -euo pipefail
tool=${0##*/}
tool=${tool%.sh}
action='' topic='' connection=() creation=() words=()

unsupported() {
    local instead
    case $tool in
        kafka-topics) instead='moldau topic' ;;
        kafka-acls) instead='moldau acl' ;;
        kafka-configs) instead='moldau user, moldau quota, moldau group config, moldau broker alter or moldau topic alter' ;;
        kafka-console-producer) instead='moldau produce TOPIC' ;;
        kafka-console-consumer) instead='moldau consume TOPIC' ;;
        kafka-consumer-groups | kafka-share-groups) instead='moldau group' ;;
        kafka-metadata-quorum) instead='moldau controller' ;;
        kafka-server-start) instead='moldau serve --config FILE --set KEY=VALUE' ;;
        kafka-storage) instead='moldau serve alone, with CLUSTER_ID and KAFKA_INITIAL_USERS=NAME=PASSWORD' ;;
        *) instead='moldau cluster status' ;;
    esac
    printf "error: this image has no %s; use %s, or run this command in one of Kafka's images\n" \
        "$tool${1:+ $1}" "$instead" >&2
    exit 2
}

parse() {
    while (($#)); do
        [[ $1 != --*=* ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
        case $1 in
            --bootstrap-server | -b) connection+=(--bootstrap "$(sed -E 's|[A-Za-z_]+://||g' <<<"${2-}")") ;;
            --command-config | -c) connection+=(--command-config "${2-}") ;;
            --config)
                if [[ $tool == kafka-topics ]]; then creation+=("$1" "${2-}"); else connection+=(--command-config "${2-}"); fi
                ;;
            --topic) topic=${2-} ;;
            --partitions | --replication-factor) creation+=("$1" "${2-}") ;;
            --if-not-exists | --if-exists) creation+=("$1") && shift && continue ;;
            --list | --create | --describe | --delete | --status) action=${1#--} && shift && continue ;;
            -*) unsupported "$1" ;;
            *) words+=("$1") && shift && continue ;;
        esac
        shift 2 || unsupported "$1 without a value"
    done
}

list_topics() {
    moldau topic list --internal "${connection[@]}" | sed '1d; s/ .*//'
}

describe_topics() {
    local names
    names=${topic:-$(list_topics)}
    # shellcheck disable=SC2086  # one word for each topic; their names have no special characters
    [[ -z $names ]] || moldau topic describe "${connection[@]}" -- $names
}

case $tool in
    kafka-topics | kafka-broker-api-versions | kafka-cluster | kafka-metadata-quorum | cub) parse "$@" ;;
    *) unsupported ;;
esac
case "$tool:${words[0]-}:$action" in
    kafka-topics::list) list_topics ;;
    kafka-topics::describe) describe_topics ;;
    kafka-topics::create | kafka-topics::delete) moldau topic "$action" "${creation[@]}" "${connection[@]}" -- "$topic" ;;
    kafka-broker-api-versions::) moldau broker list "${connection[@]}" ;;
    kafka-metadata-quorum:describe:status) moldau controller status "${connection[@]}" ;;
    kafka-cluster:cluster-id:)
        # An unhealthy cluster does not fail this command; a missing id does.
        { moldau cluster status -o json "${connection[@]}" || true; } |
            sed -nE 's/^  "cluster": "(.+)",$/Cluster ID: \1/p' | grep .
        ;;
    cub:kafka-ready:) moldau wait ready --brokers "${words[1]-1}" --timeout "${words[2]-30}" "${connection[@]}" ;;
    *) unsupported "${words[0]-}${action:+--$action}" ;;
esac
