#!/usr/bin/env bash
# ./dev bench [OPTION...]: the run that writes docs/benchmarks.md.
# ./dev bench NAME [OPTION...]: the Google Benchmark programs of build/release that have NAME in their name, and then the
# module of bench/ or the sections of that run that NAME stands for. Only these take the options.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
[[ ${1:--} != -* ]] || exec python3 -m bench.suite.run "$@"
wanted=$1
shift
ran=0
shopt -s nullglob
for program in build/release/*_bench; do
    name=$(basename "$program")
    [[ $name == *"$wanted"* ]] || continue
    printf '==> [%3ds] %s\n' "$SECONDS" "$name" >&2
    "$program"
    ran=1
done
case $wanted in
run) exec python3 -m bench.suite.run "$@" ;;
cluster) exec python3 -m bench.suite.run --only events --only large --only failover "$@" ;;
partitions | transactions) exec python3 -m bench.suite.run --only "$wanted" "$@" ;;
esac
for module in broker.noisy_neighbor broker.scale broker.schemas broker.size clients.client \
    clients.client_failover clients.python_producer controller.controller \
    groups.groups replication.distance replication.failover replication.link replication.profile_leader \
    replication.small_batches replication.slow_disk replication.tail security.security storage.bucket \
    storage.compaction; do
    [[ $wanted != "${module#*.}" ]] || exec python3 -m "bench.$module" "$@"
done
if ((!ran)); then
    printf 'no benchmark has "%s" in its name\n' "$wanted" >&2
    exit 2
fi
