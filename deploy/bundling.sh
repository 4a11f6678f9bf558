# Sourced by the scripts that bundle the program with Debian's libraries: for the image, the tarball and the wheel.
# SYSROOT is the system that has the libraries; "" is this machine.

# Reads the output of ldd, and prints each library's path once.
library_paths() {
    local listing
    listing=$(cat)
    if [[ $listing == *"not found"* ]]; then
        printf 'libraries of the program are missing:\n%s\n' "$(grep 'not found' <<<"$listing")" >&2
        return 1
    fi
    # "libz.so.1 => /lib/…/libz.so.1 (0x7f…)"; the loader has no arrow.
    sed -nE 's/^.*[[:space:]](\/[^ ]+) \(0x.*/\1/p' <<<"$listing" | sort -u
}

# These libraries come with the compiler, which is newer than Debian's.
gcc_runtime='/lib(stdc\+\+|gcc_s)\.so'

# packages_of SYSROOT FILE...: fails for a file that is in no package, because its licence is unknown.
packages_of() {
    local database=$1/var/lib/dpkg names=() owners name
    for name in "${@:2}"; do
        # dpkg knows some files by their names below /usr, though both are one place.
        [[ -z $1 && $name =~ $gcc_runtime ]] || names+=("${name#/usr}")
    done
    owners=$(dpkg-query --admindir "$database" --search "${names[@]}" "${names[@]/#//usr}" 2>/dev/null || true)
    for name in "${names[@]}"; do
        [[ $owners$'\n' != *"$name"$'\n'* ]] || continue
        printf "%s is in no Debian package, so it can't be bundled with its licence\n" "$name" >&2
        return 1
    done
    sed -nE 's/^([^ :]+):.*/\1/p' <<<"$owners" | sort -u
}

# compiled_in_packages SYSROOT: the header-only and static libraries of the program.
compiled_in_packages() {
    packages_of "$1" /usr/include/{boost/version.hpp,CLI/CLI.hpp,nlohmann/json.hpp,absl/base/config.h,grpc/grpc.h} \
        /usr/include/{google/protobuf/message.h,re2/re2.h,rocksdb/db.h}
}

# copy_licences SYSROOT PREFIX PACKAGE...: Moldau's licence and those of the packages, with a list of their sources.
copy_licences() {
    local sysroot=$1 share=$2/share package packages=("${@:3}")
    install -D -m 644 "$(dirname "${BASH_SOURCE[0]}")/../LICENSE" "$share/doc/moldau/copyright"
    for package in "${packages[@]}"; do
        install -D -m 644 "$sysroot/usr/share/doc/$package/copyright" "$share/doc/$package/copyright"
    done
    # Debian's copyright files refer to these texts.
    install -D -m 644 -t "$share/common-licenses" /usr/share/common-licenses/*
    {
        echo "Moldau includes unmodified files of these Debian packages. Their licences are in ../PACKAGE/copyright."
        echo "For the sources, run 'apt-get source SOURCE=VERSION', or see https://snapshot.debian.org."
        printf '\n%-32s%s\n' PACKAGE SOURCE=VERSION
        dpkg-query --admindir "$sysroot/var/lib/dpkg" --show \
            --showformat '${Package;-32}${source:Package}=${source:Version}\n' "${packages[@]}"
    } >"$share/doc/moldau/bundled.txt"
    [[ -z $sysroot ]] || return 0
    install -D -m 644 /usr/share/doc/libstdc++6/copyright "$share/doc/libstdc++6/copyright"
    printf '%-32s%s\n' libstdc++6 "GCC $(c++ -dumpfullversion), from https://gcc.gnu.org instead of Debian" \
        >>"$share/doc/moldau/bundled.txt"
}
