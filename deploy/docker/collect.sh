#!/usr/bin/env bash
# collect.sh PROGRAM FOLDER: puts into FOLDER what the image holds. root/ is the stripped program with the
# libraries that it needs and their licences; data/ is for /var/lib, and belongs to the image's user there.
# The program must have been built on Debian 12, where this must run too.
set -euo pipefail
program=$1 folder=$2
root=$folder/root
sources=$(dirname "${BASH_SOURCE[0]}")/../..
# shellcheck source=deploy/bundling.sh
source "$sources/deploy/bundling.sh"

rm -rf "$root" "$folder/data"
install -D -m 755 "$program" "$root/usr/bin/moldau"
strip "$root/usr/bin/moldau"
# The libraries with which `moldau lab run` injects faults.
for shim in "$(dirname "$program")"/libmoldau_{disk,clock,dns}_shim.so; do
    [[ ! -e $shim ]] || install -D -s -m 755 "$shim" "$root/usr/lib/moldau/${shim##*/}"
done

# For the start scripts and health checks that are written for Kafka's images. None of them is a network client.
tools=(/bin/{bash,cat,chmod,cp,date,echo,false,grep,hostname,ls,mkdir,mv,rm,sed,sleep,touch,true}
    /usr/bin/{cut,env,head,id,seq,stat,tail,test,timeout,tr,wc})
install -m 755 -t "$root/usr/bin" "${tools[@]}"
"$sources/deploy/docker/drop-in.sh" "$root"

needed=$(ldd "$program" "${tools[@]}" | library_paths)
mapfile -t libraries < <(grep -vE "$gcc_runtime" <<<"$needed")
grep -E "$gcc_runtime" <<<"$needed" | xargs install -D --strip -m 644 -t "$root/usr/lib"
# What the program finds by name: ciphers of old key stores, and the letters beyond ASCII for names of users.
libraries+=(/usr/lib/*/ossl-modules/legacy.so /usr/lib/locale/C.utf8/LC_CTYPE)
cp --parents --dereference "${libraries[@]}" "$root"

# The public certificate authorities, where libcurl and OpenSSL look for them. Not this machine's own bundle: what
# was added to that locally must not be trusted wherever the image runs.
mkdir -p "$root/etc/ssl/certs" "$root/usr/lib/ssl"
awk 1 /usr/share/ca-certificates/mozilla/*.crt >"$root/etc/ssl/certs/ca-certificates.crt"
ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"

owners=$(packages_of "" "${tools[@]}" "${libraries[@]}" /usr/share/ca-certificates/mozilla && compiled_in_packages "")
mapfile -t packages <<<"$owners"
copy_licences "" "$root/usr" "${packages[@]}"
mkdir -p "$root/var/lib/dpkg/status.d"
for package in "${packages[@]}"; do
    # Where tools that look for known vulnerabilities read what an image without dpkg has.
    dpkg-query --status "$package" >"$root/var/lib/dpkg/status.d/$package"
done

mkdir -p "$root/etc" "$folder/data/moldau"
install -d -m 1777 "$root/tmp"
printf 'root:x:0:0::/:\nmoldau:x:10001:10001::/var/lib/moldau:\n' >"$root/etc/passwd"
printf 'root:x:0:\nmoldau:x:10001:\n' >"$root/etc/group"
# Without this the C library asks the name servers before /etc/hosts.
printf 'hosts: files dns\n' >"$root/etc/nsswitch.conf"
