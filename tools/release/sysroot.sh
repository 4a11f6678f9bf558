#!/usr/bin/env bash
# sysroot.sh ARCHITECTURE DIR: unpacks the build's libraries for another architecture, from this machine's apt sources.
# They can't be installed instead: librocksdb-dev and libisal-dev conflict with their native packages.
set -euo pipefail
architecture=$1 sysroot=$(realpath -m "$2")
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
state=$sysroot.apt database=$sysroot/var/lib/dpkg

# With its own lists and no installed packages, so that the machine's apt is left as it is.
private_apt() {
    apt-get -qq -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" -o "Dir::State=$state" \
        -o Dir::State::status=/dev/null -o "Dir::Cache=$state" -o "APT::Sandbox::User=$(id -un)" \
        -o Debug::NoLocking=true "$@"
}

# Also records the package for dpkg-query, which finds the licences of bundled libraries.
unpack() {
    dpkg-deb --vextract "$1" "$sysroot" | sed -n 's|^\.\(/.*[^/]\)$|\1|p' \
        >"$database/info/$(dpkg-deb --field "$1" Package).list"
    printf '%s\nStatus: install ok installed\n\n' "$(dpkg-deb --field "$1")" >>"$database/status"
}

mapfile -t packages < <(awk '$1 == "build" && $2 ~ /-dev$/ { print $2 }' tools/packages.txt)
# gRPC's CMake files require that its plugins exist, though only the host's are run.
install=(install --no-install-recommends "${packages[@]}" protobuf-compiler-grpc)
mkdir -p "$state"/{lists,archives}/partial
private_apt update || true # an unrelated source may be unreachable
wanted=$(private_apt --simulate "${install[@]}" | awk '$1 == "Inst" { print $2, $3 }' | sort)
if [[ -f $sysroot/unpacked && $(<"$sysroot/unpacked") == "$wanted" ]]; then exit; fi

rm -rf "$sysroot" "$state"/archives/*.deb
private_apt --download-only "${install[@]}"
mkdir -p "$database/info"
for archive in "$state"/archives/*.deb; do unpack "$archive"; done
# Absolute paths would lead to the host's files.
# shellcheck disable=SC2016  # CMake expands it
find "$sysroot" -name '*.cmake' -exec sed -i 's|"/usr|"${CMAKE_SYSROOT}/usr|g' {} +
find "$sysroot" -lname '/*' | while read -r link; do
    ln --symbolic --relative --force --no-target-directory "$sysroot$(readlink "$link")" "$link"
done
echo "$wanted" >"$sysroot/unpacked"
