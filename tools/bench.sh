#!/usr/bin/env bash
# ./dev bench [NAME [OPTION...]]: the Google Benchmark programs of build/release, then bench/run.py,
# bench/controller.py, bench/cluster.py, bench/partitions.py, bench/transactions.py, bench/compaction.py,
# bench/scale.py, bench/security.py, bench/client.py, bench/python_producer.py, bench/client_failover.py and
# bench/failover.py, which take the options.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
wanted=${1:-}
ran=0
shopt -s nullglob
for program in build/release/*_bench; do
    name=$(basename "$program")
    [[ $name == *"$wanted"* ]] || continue
    printf '==> [%3ds] %s\n' "$SECONDS" "$name"
    "$program"
    ran=1
done
if [[ -f bench/run.py && ( -z $wanted || $wanted == run ) ]]; then
    printf '==> [%3ds] bench/run.py\n' "$SECONDS"
    /usr/bin/python3 bench/run.py
    ran=1
fi
for name in controller cluster partitions transactions compaction scale security client python_producer \
    client_failover failover; do
    [[ -z $wanted || $wanted == "$name" ]] || continue
    printf '==> [%3ds] bench/%s.py\n' "$SECONDS" "$name"
    /usr/bin/python3 "bench/$name.py" "${@:2}"
    ran=1
done
if ((!ran)); then
    printf 'no benchmark has "%s" in its name\n' "$wanted" >&2
    exit 2
fi
