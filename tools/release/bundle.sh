#!/usr/bin/env bash
# bundle.sh BUILD DIR [SYSROOT]: fills DIR with the program of the folder BUILD and all its libraries but glibc and
# libgcc_s. With SYSROOT, the program is cross-built for arm64.
set -euo pipefail
build=$1 dir=$2 sysroot=${3:-}
sources=$(dirname "${BASH_SOURCE[0]}")/../..
# shellcheck source=deploy/bundling.sh
source "$sources/deploy/bundling.sh"

triplet=x86_64-linux-gnu ldd=(ldd)
if [[ -n $sysroot ]]; then
    triplet=aarch64-linux-gnu ldd=(qemu-aarch64 -L "$sysroot" -E LD_TRACE_LOADED_OBJECTS=1)
fi

install -D --strip --strip-program "$triplet-strip" -t "$dir/bin" "$build/moldau"
install -D --strip --strip-program "$triplet-strip" -t "$dir/lib/moldau" "$build"/libmoldau_{disk,clock,dns}_shim.so
# Unlike RUNPATH, RPATH also applies to the libraries' own dependencies, and takes precedence over LD_LIBRARY_PATH.
# shellcheck disable=SC2016  # the loader expands it
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/moldau' "$dir/bin/moldau"

# glibc must match the system's loader and name service modules. It depends on libgcc_s, so every system has that.
needed=$("${ldd[@]}" "$dir/bin/moldau" | library_paths |
    grep -vE '/(ld-linux.*|lib(c|dl|gcc_s|m|pthread|resolv|rt))\.so')
mapfile -t libraries <<<"$needed"
legacy_provider=/usr/lib/$triplet/ossl-modules/legacy.so
install -m 644 -t "$dir/lib/moldau" "${libraries[@]/#/$sysroot}"
"$triplet-strip" "$dir/lib/moldau/libstdc++.so.6"
install -D -m 644 -t "$dir/lib/moldau/ossl-modules" "$sysroot$legacy_provider"

owners=$(packages_of "$sysroot" "${libraries[@]}" "$legacy_provider" && compiled_in_packages "$sysroot")
mapfile -t packages <<<"$owners"
copy_licences "$sysroot" "$dir" "${packages[@]}"
"$sources/tools/release/older_glibc.sh" "$dir" "$triplet"
