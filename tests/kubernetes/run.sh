#!/usr/bin/env bash
# ./dev kubernetes [--program FILE] [COMMAND...]: runs the tests, or a command, beside a Kubernetes cluster that is
# there as long as they take. With --build-only it only installs and builds what they need.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=tools/setup.sh
source tools/setup.sh
programs=$PWD/build/kubernetes/programs state=$PWD/build/kubernetes/state
build_only='' moldau=''
while [[ ${1:-} == --* ]]; do
    case $1 in
        --build-only) build_only=yes ;;
        --program)
            [[ -f ${2:-} && -x $2 ]] || usage_error "--program needs the path of an executable moldau"
            moldau=$(realpath "$2")
            shift
            ;;
        *) usage_error "kubernetes has no option $1" ;;
    esac
    shift
done
# What tests print is to be seen while they run, as some take minutes.
(($#)) || set -- python3 -B -m pytest -v -s -p no:cacheprovider tests/kubernetes

refuse() {
    printf './dev kubernetes: %s\n' "$*" >&2
    exit 1
}

# The copy of the list is written last, so an interrupted installation is repeated.
install_programs() {
    local list=tests/kubernetes/programs.txt
    if cmp -s "$list" "$programs/installed.txt"; then return; fi
    command -v micromamba >/dev/null ||
        refuse "installs Kubernetes from conda-forge, which needs micromamba (https://mamba.readthedocs.io) on PATH"
    step "installing Kubernetes from conda-forge"
    rm -rf "$programs"
    micromamba create --yes --quiet --prefix "$programs" --override-channels --channel conda-forge --file "$list"
    cp "$list" "$programs/installed.txt"
}

# shellcheck disable=SC2016  # it is for the reader's shell
((EUID == 0)) || refuse 'only root may make machines; with sudo: sudo env "PATH=$PATH" ./dev kubernetes'
exec {lock}>/run/lock/moldau-kubernetes
flock --nonblock "$lock" || refuse "another one runs on this machine"

install_programs
# The image takes the program's libraries from this machine, so a given program needs them too.
setup build test kubernetes
if [[ -z $moldau ]]; then
    ./dev build release moldau
    moldau=$PWD/build/release/moldau
fi
if [[ -n $build_only ]]; then
    step "built it"
    exit
fi

# What the end of the machines leaves behind; their logs stay until the next time.
trap "find /sys/fs/cgroup -depth -type d -path '*/moldau-kubernetes*' -exec rmdir {} + || true" EXIT
rm -rf "$state"
step "starting it"
# Bash, as the first process, takes in who loses their parents.
MOLDAU=$moldau PATH=$programs/bin:$PATH setpriv --pdeathsig KILL \
    unshare --net --mount --pid --fork --mount-proc --kill-child \
    bash -c 'python3 -B "$@"; exit $?' bash -m tests.kubernetes.cluster "$state" "$moldau" "$@"
