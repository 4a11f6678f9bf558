#!/usr/bin/env bash
# Minimal Debian systems in folders, to try what a new machine would do.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
cache=${XDG_CACHE_HOME:-$HOME/.cache}/moldau

fail() {
    printf 'tools/root.sh: %s\n' "$*" >&2
    exit 2
}

usage() {
    cat >&2 <<'TEXT'
tools/root.sh create debian-12|debian-13 DIR
    a minimal Debian with this machine's mirror, registry settings and CA certificates; rm -rf removes it
tools/root.sh run DIR [--user NAME] [--bind SRC:DST]... COMMAND...
    runs a command there, in a clean environment and on the caller's network; its processes end with it
TEXT
    exit 2
}

# mirror LABEL: the address of this machine's apt source with that label, if it has one.
mirror() {
    # shellcheck disable=SC2016  # apt expands it
    { apt-get indextargets --format '$(REPO_URI)' "Label: $1" 2>/dev/null || true; } | sed -n '/^http/p' | sed -n 1p
}

# bootstrap SUITE DIR ARCHIVE
bootstrap() {
    local suite=$1 dir=$2 archive=$3 main security output
    command -v debootstrap >/dev/null || fail "debootstrap is missing: apt-get install debootstrap"
    main=$(mirror Debian) security=$(mirror Debian-Security)
    output=$(unshare --mount debootstrap --variant=minbase "$suite" "$dir" ${main:+"$main"} 2>&1) ||
        fail "debootstrap failed: $(tail -n 5 <<<"$output")"
    if [[ -n $security ]]; then echo "deb $security $suite-security main" >>"$dir/etc/apt/sources.list"; fi
    # Packages must not start their services, which would listen on the host's network.
    printf '#!/bin/sh\nexit 101\n' >"$dir/usr/sbin/policy-rc.d"
    chmod +x "$dir/usr/sbin/policy-rc.d"
    echo force-unsafe-io >"$dir/etc/dpkg/dpkg.cfg.d/unsafe-io"
    rm -f "$dir"/var/cache/apt/archives/*.deb
    tar -C "$dir" --numeric-owner -cf "$archive.partial" .
    mv "$archive.partial" "$archive"
}

copy_network_settings() {
    local dir=$1 file
    for file in /etc/{hosts,resolv.conf,pip.conf,ssl/certs/ca-certificates.crt} /usr/local/share/ca-certificates \
        "$HOME"/{.config/pip/pip.conf,.npmrc,.m2/settings.xml,.config/go/env,.condarc}; do
        [[ -e $file ]] || continue
        local copy=$dir${file/#"$HOME"//root}
        mkdir -p "$(dirname "$copy")"
        cp -RLT --preserve=mode --remove-destination "$file" "$copy"
    done
    if command -v apt-config >/dev/null; then
        apt-config dump --no-empty Acquire::http Acquire::https Acquire::Retries >"$dir/etc/apt/apt.conf.d/90host"
    fi
}

create() {
    (($# == 2)) || usage
    local suite dir=$2 archive=$cache/$1.tar
    case $1 in
        debian-12) suite=bookworm ;;
        debian-13) suite=trixie ;;
        *) fail "unknown system $1: use debian-12 or debian-13" ;;
    esac
    mkdir -p "$dir" "$cache"
    [[ -z $(ls -A "$dir") ]] || fail "$dir is not empty: choose a new folder"
    chmod 755 "$dir"
    {
        flock 9
        if [[ -n $(find "$archive" -mtime -7 2>/dev/null) ]]; then
            tar -C "$dir" --numeric-owner -xf "$archive"
        else
            bootstrap "$suite" "$dir" "$archive"
        fi
    } 9>"$archive.lock"
    copy_network_settings "$dir"
    echo "$1" >"$dir/etc/moldau-root"
}

# bind_path SOURCE TARGET
bind_path() {
    [[ -e $1 ]] || fail "cannot bind $1: it does not exist"
    if [[ -d $1 ]]; then mkdir -p "$2"; elif [[ ! -e $2 ]]; then install -D /dev/null "$2"; fi
    mount --rbind "$1" "$2"
}

# The variables of a command in a root, one a line.
environment() {
    local name
    printf '%s\n' PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8
    for name in TERM {http,https,no}_proxy {HTTP,HTTPS,NO}_PROXY PIP_{INDEX_URL,DEFAULT_TIMEOUT} NPM_CONFIG_REGISTRY \
        GO{PROXY,SUMDB}; do
        if [[ -n ${!name:-} ]]; then echo "$name=${!name}"; fi
    done
    # These clients have their own lists of authorities.
    printf '%s=/etc/ssl/certs/ca-certificates.crt\n' PIP_CERT NODE_EXTRA_CA_CERTS CONDA_SSL_VERIFY MAMBA_SSL_VERIFY
}

# The second half of `run`, as process 1 of the new namespaces. The host never sees these mounts, so deleting a root
# cannot reach the files behind them.
enter() {
    (($$ == 1)) || usage
    local dir user=root home=/root variables
    dir=$(realpath "$1")
    shift
    mount --bind "$dir" "$dir"
    mount -t proc proc "$dir/proc"
    mount -t tmpfs -o mode=755 tmpfs "$dir/run"
    bind_path /sys "$dir/sys"
    bind_path /dev "$dir/dev"
    mount -t tmpfs tmpfs "$dir/dev/shm"
    while [[ ${1:-} == --* ]]; do
        case "$1 ${2:-}" in
            "--user "?*) user=$2 ;;
            "--bind "?*:/*) bind_path "${2%%:*}" "$dir${2#*:}" ;;
            *) usage ;;
        esac
        shift 2
    done
    (($#)) || usage
    mapfile -t variables < <(environment)
    # Not chroot: under it the kernel refuses new user namespaces, and podman leaves the root when it joins a namespace.
    cd "$dir"
    pivot_root . mnt
    PATH=/usr/sbin:/usr/bin
    umount --lazy /mnt
    if [[ $user != root ]]; then
        home=/home/$user
        install -d -o "$user" "$home"
    fi
    cd "$home"
    # No exec: process 1 must reap orphans.
    env -i "${variables[@]}" HOME="$home" USER="$user" \
        setpriv --reuid "$user" --regid "$(id -g "$user")" --clear-groups -- "$@"
}

run() {
    (($# >= 2)) || usage
    [[ -f $1/etc/moldau-root ]] || fail "$1 is not a root: make one with tools/root.sh create"
    # unshare ignores SIGTERM, so it is tied to this shell, which doesn't.
    setpriv --pdeathsig KILL unshare --mount --propagation private --pid --kill-child "$BASH" "$0" enter "$@"
}

[[ ${1:-} =~ ^(create|run|enter)$ ]] || usage
((EUID == 0)) || fail "it mounts file systems, so run it as root"
"$@"
