#!/usr/bin/env bash
# ./dev fresh: follows the README on an empty system.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# shellcheck source=tools/setup.sh
source tools/setup.sh

usage() {
    cat <<'TEXT'
./dev fresh [debian-12|debian-13|conda] [--root DIR] [--ccache] [--no-test] [-- ARG...]

Clones HEAD into a minimal Debian (default: debian-12), runs the README's programs against ./dev run, then ./dev test.
conda builds with environment.yml and plain CMake instead, and runs only the README's programs.

  --root DIR   keep the system in DIR; if it is there already, reuse its packages and its build
  --ccache     share this machine's compiler cache (not for conda)
  --no-test    stop before ./dev test
  -- ARG...    arguments for ./dev test
TEXT
}

system=debian-12 dir='' binds=() tests=yes
while (($#)); do
    argument=$1
    shift
    case $argument in
        debian-12 | debian-13 | conda) system=$argument ;;
        --root)
            [[ ${1:--} != -* ]] || usage_error "--root needs a folder"
            dir=$(realpath -m "$1")
            shift
            ;;
        --ccache)
            command -v ccache >/dev/null || usage_error "--ccache: this machine has no ccache to share"
            cache=$(ccache --get-config cache_dir)
            mkdir -p "$cache"
            binds+=(--bind "$cache:/root/.cache/ccache")
            ;;
        --no-test) tests='' ;;
        --) break ;;
        -h | --help) usage && exit ;;
        *) usage_error "fresh has no system or option $argument; see ./dev fresh --help" ;;
    esac
done

inside() {
    tools/root.sh run "$dir" "${binds[@]}" env --chdir=/src "$@"
}

prepare_root() {
    local debian=${system/conda/debian-13}
    if [[ -z $dir ]]; then
        dir=$(mktemp -d /var/tmp/moldau-fresh.XXXXXX)
        trap 'rm -rf --one-file-system "$dir"' EXIT
    fi
    if [[ -f $dir/etc/moldau-root ]]; then
        [[ $(<"$dir/etc/moldau-root") == "$debian" ]] || usage_error "$dir is not $debian: choose another --root"
        step "reusing $dir"
    else
        step "creating an empty $debian in $dir"
        tools/root.sh create "$debian" "$dir"
    fi
    step "cloning $(git rev-parse --short HEAD), without uncommitted changes"
    git init --quiet "$dir/src"
    git -C "$dir/src" fetch --quiet --update-shallow "$PWD" HEAD
    git -C "$dir/src" checkout --quiet --force --detach FETCH_HEAD
}

build_with_conda() {
    local micromamba=(micromamba --root-prefix /opt/conda)
    if ! cmp -s "$dir/src/environment.yml" "$dir/opt/conda/installed.yml"; then
        step "installing environment.yml"
        inside "${micromamba[@]}" create --yes --quiet --file environment.yml
        cp "$dir/src/environment.yml" "$dir/opt/conda/installed.yml"
    fi
    inside "${micromamba[@]}" run --name moldau sh -c 'cmake -B build && cmake --build build --parallel 2'
}

# follow_readme PROGRAM COMMAND...: the command starts the cluster.
follow_readme() {
    inside bash -c 'source tools/setup.sh && setup readme'
    step "running the README's programs"
    inside MOLDAU="$1" python3 -B -m tests.cluster.docs.readme "${@:2}"
}

((EUID == 0)) || usage_error "fresh mounts file systems, so run it as root"
program=$(command -v micromamba) || usage_error "fresh needs micromamba (https://mamba.readthedocs.io) on PATH"
binds+=(--bind "$program:/usr/local/bin/micromamba")
setup fresh
prepare_root
if [[ $system == conda ]]; then
    build_with_conda
    follow_readme /src/build/moldau moldau local start
else
    # This installs and builds. The cluster then runs without a network, where its ports are free.
    inside ./dev run --help | sed -un '1,/] built build/p'
    follow_readme /src/build/release/moldau /src/dev run
    if [[ -n $tests ]]; then inside ./dev test "$@"; fi
fi
step "$system passed"
