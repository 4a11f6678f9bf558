#!/bin/bash
# nc -z HOST PORT, as health checks use it: whether the port accepts connections.
scan=false
while getopts zvnw: flag; do
    [[ $flag != z ]] || scan=true
done
shift $((OPTIND - 1))
if ! $scan || (($# != 2)); then
    echo 'error: this image has only nc -z HOST PORT' >&2
    exit 2
fi
: >"/dev/tcp/$1/$2"
