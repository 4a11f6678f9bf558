#!/usr/bin/env bash
# older_glibc.sh DIR TRIPLET: lets the bundle in DIR run on glibc 2.34.
# A libstdc++ that was built on Debian 12 calls one function of glibc 2.36: arc4random, for std::random_device. A
# library of the bundle provides it instead.
set -euo pipefail
dir=$1 triplet=$2
libstdcxx=$dir/lib/moldau/libstdc++.so.6
[[ $(readelf --version-info "$libstdcxx") == *GLIBC_2.36* ]] || exit 0

"$triplet-gcc" -shared -fPIC -O2 -s -Wall -Werror -x c -o "$dir/lib/moldau/libmoldau_arc4random.so" - <<'C'
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

uint32_t arc4random(void) {
    uint32_t value;
    if (getentropy(&value, sizeof value) != 0) abort();
    return value;
}
C
patchelf --add-needed libmoldau_arc4random.so "$dir/bin/moldau"
patchelf --clear-symbol-version arc4random "$libstdcxx"

# entry_of VERSION: the file offset of that Elf64_Vernaux in the list of the versions that libstdc++ needs.
entry_of() {
    echo $(($(LC_ALL=C readelf --wide --version-info "$libstdcxx" |
        awk -v name="$1" '$3 == "Offset:" { section = $4 } $2 == "Name:" && $3 == name { print section "+" $1 }' |
        tr -d :)))
}

# The loader checks that list even for a version that no symbol uses, and patchelf can't remove an entry. So the entry
# becomes a copy of another one, except for its last four bytes, which link to the next entry.
old=$(entry_of GLIBC_2.34) new=$(entry_of GLIBC_2.36)
if ((old == 0 || new == 0)); then
    echo "libstdc++ does not need both GLIBC_2.34 and GLIBC_2.36, as that of Debian 12 does" >&2
    exit 1
fi
dd if="$libstdcxx" of="$libstdcxx" bs=1 count=12 skip="$old" seek="$new" conv=notrunc status=none
sed -i "1a One exception: Moldau's tools/release/older_glibc.sh has changed a symbol version in libstdc++.so.6." \
    "$dir/share/doc/moldau/bundled.txt"
