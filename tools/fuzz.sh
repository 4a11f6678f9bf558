#!/usr/bin/env bash
# ./dev fuzz [SECONDS]: builds the fuzz targets with clang and libFuzzer, and runs each from its
# kept corpus tests/fuzz/corpus/NAME. New inputs go to build/fuzz/corpus/NAME; a crash leaves its
# input in build/fuzz/crashes/, to be kept in the corpus under a name for what it taught.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
seconds=${1:-60}
if ! [[ $seconds =~ ^[0-9]+$ ]]; then
    printf 'how many seconds? ./dev fuzz [SECONDS]\n' >&2
    exit 2
fi
printf '==> [%3ds] building the fuzz targets\n' "$SECONDS"
mkdir -p build/fuzz
if ! cmake --preset asan -B build/fuzz -DMOLDAU_SANITIZE=fuzzer >build/fuzz/configure.log 2>&1; then
    cat build/fuzz/configure.log
    exit 1
fi
mapfile -t targets < <(ninja -C build/fuzz -t targets all |
    sed -nE '/_test: /!s/^(fuzz_[a-z0-9_]+): CXX_EXECUTABLE_LINKER.*$/\1/p' | sort)
if ((!${#targets[@]})); then
    printf 'there are no fuzz targets\n' >&2
    exit 1
fi
cmake --build build/fuzz --target "${targets[@]}"
mkdir -p build/fuzz/crashes

# Prints one target's result in one piece, because the targets run side by side, and leaves a mark if it passed.
fuzz() {
    local target=$1 name=${1#fuzz_} result
    local kept=tests/fuzz/corpus/$name log=build/fuzz/$target.log folders=("build/fuzz/corpus/$name")
    mkdir -p "${folders[0]}"
    if [[ -d $kept ]]; then folders+=("$kept"); fi
    if "build/fuzz/$target" -max_total_time="$seconds" -timeout=10 -rss_limit_mb=2048 \
        -print_final_stats=1 -artifact_prefix="build/fuzz/crashes/$name-" "${folders[@]}" >"$log" 2>&1; then
        touch "build/fuzz/$target.passed"
        result=$(sed -nE 's/^stat::(number_of_executed_units|average_exec_per_sec): +/    \1 /p' "$log")
    else
        result=$(tail -n 40 "$log")
    fi
    printf '==> %s for %s s\n%s\n' "$target" "$seconds" "$result"
}

export -f fuzz
export seconds
rm -f build/fuzz/*.passed
printf '==> [%3ds] %d targets, %d at a time\n' "$SECONDS" "${#targets[@]}" "$(nproc)"
# shellcheck disable=SC2016  # the inner shell expands it
printf '%s\n' "${targets[@]}" | xargs -P "$(nproc)" -n 1 bash -c 'fuzz "$1"' bash
passed=$(find build/fuzz -maxdepth 1 -name '*.passed' | wc -l)
printf '%d passed, %d failed, 0 skipped\n' "$passed" $((${#targets[@]} - passed))
((passed == ${#targets[@]}))
