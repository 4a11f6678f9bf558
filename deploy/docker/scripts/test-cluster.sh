#!/bin/bash
# Three brokers and their fault API in one container. The arguments are further options of `moldau local start`.
defaults=()
for default in --host=localhost --api-port=9091 --dir=/var/lib/moldau/test-cluster; do
    [[ " $* " == *" ${default%=*}"[\ =]* ]] || defaults+=("$default")
done
unset KAFKA_LOG_DIRS
exec moldau local start --disk-faults "${defaults[@]}" "$@"
