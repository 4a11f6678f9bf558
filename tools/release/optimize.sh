#!/usr/bin/env bash
# optimize.sh BUILD: builds the program and the client library in the folder BUILD, with link-time optimization and
# by the profile of a training run (docs/decisions/0034-one-unit-a-library-and-cold-code.md).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=tools/setup.sh
source tools/setup.sh
build=$1

# compile FLAGS LINK_TIME_OPTIMIZATION TARGET...
# Both passes use one folder, because the compiler looks for each profile beside its object file. They do without
# ccache, which would return an object for an older profile. Warnings are left to the ordinary build.
compile() {
    cmake --preset release -B "$build" -DCMAKE_CXX_COMPILER_LAUNCHER= -DCMAKE_CXX_FLAGS="-w $1" \
        -DCMAKE_INTERPROCEDURAL_OPTIMIZATION="$2" >"$build/configure.log" || { cat "$build/configure.log" && return 1; }
    cmake --build "$build" --target "${@:3}"
}

setup build test
rm -rf "$build"
mkdir -p "$build"
step "building a program that records its profile"
compile -fprofile-generate OFF moldau
step "training it"
python3 -B -m tools.release.train "$build"
step "building with the profile"
# Threads update the counters without locks. Code that the training has not run is optimized as usual, not for size.
compile "-fprofile-use -fprofile-correction -fprofile-partial-training" ON moldau moldau_client
