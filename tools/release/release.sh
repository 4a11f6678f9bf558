#!/usr/bin/env bash
# ./dev release: builds what users install, and tries it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=tools/setup.sh
source tools/setup.sh
umask 022
dist=$PWD/build/dist stage=$PWD/build/stage
version=$(sed -nE 's/^project\(moldau VERSION ([0-9.]+).*/\1/p' CMakeLists.txt)

usage() {
    cat <<'TEXT'
./dev release [tarball|wheel|deb|image|chart|arm64]... [--no-check|--check-only] [--fast] [--tag TAG]

Builds these artifacts (default: all) and SHA256SUMS in build/dist, then tries each outside the checkout.
It needs Debian 12 on amd64, and root for the checks.

  --no-check     only build
  --check-only   only try what is in build/dist
  --fast         pack the ordinary build, without profile-guided optimization, and compress less
  --tag TAG      fail unless TAG is "v" followed by the version of the sources
TEXT
}

# quietly COMMAND...: shows its output only if it fails.
quietly() {
    "$@" >"$stage/log" 2>&1 || { cat "$stage/log" >&2 && return 1; }
}

# pack ARCHITECTURE BUILD [SYSROOT]
pack() {
    local name=moldau-$version-linux-$1
    tools/release/bundle.sh "$2" "$stage/$name" "${@:3}"
    # systemd finds these when the tarball is unpacked into /usr/local.
    install -D -m 644 -t "$stage/$name/lib/systemd/system" deploy/systemd/moldau@.service
    install -D -m 644 -t "$stage/$name/lib/sysusers.d" deploy/systemd/moldau.conf
    install -D -m 644 -t "$stage/$name/share/doc/moldau/examples" deploy/systemd/node.properties
    tar -C "$stage" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$commit_time" -c "$name" |
        gzip "-$level" >"$stage/out/$name.tar.gz"
}

make_program() {
    if [[ $build == build/release ]]; then
        ./dev build release moldau moldau_client
    else
        tools/release/optimize.sh "$build"
    fi
}

make_tarball() {
    pack amd64 "$build"
}

make_arm64() {
    setup arm64
    quietly tools/release/sysroot.sh arm64 build/sysroot-arm64
    quietly cmake -B build/arm64 -G Ninja --toolchain cmake/arm64.cmake -DCMAKE_CXX_COMPILER_LAUNCHER=ccache
    cmake --build build/arm64 --target moldau
    pack arm64 build/arm64 "$PWD/build/sysroot-arm64"
}

make_wheel() {
    git ls-files -z python | xargs -0 cp --parents -t "$stage"
    cp LICENSE "$stage/python"
    tools/release/bundle.sh "$build" "$stage/python/moldau_broker/bundle"
    printf '[bdist_wheel]\nplat_name = manylinux_2_34_x86_64\n' >"$stage/python/setup.cfg"
    quietly python3 -I -m build --wheel --no-isolation --outdir "$stage/out" "$stage/python"
}

make_deb() {
    quietly cpack --config "$build/CPackConfig.cmake" -B "$stage"
    mv "$stage"/*.deb "$stage/out"
}

make_image() {
    setup test
    # The name to which Docker and Kubernetes expand "moldau". Podman would choose localhost/moldau.
    # The archive is not compressed, because Debian 12's podman fails to load it with gzip.
    quietly tools/image.sh --program "$build/moldau" --tag "docker.io/library/moldau:$version" \
        --save "$stage/out/moldau-$version-image-amd64.tar"
}

make_chart() {
    local helm
    setup test
    helm=$(python3 -B -c 'from tests.deploy.manifests import tool; print(tool("helm"))')
    cp -R --dereference deploy/helm/moldau "$stage/chart"
    cp LICENSE "$stage/chart"
    sed -i "s/^  tag: latest/  tag: $version/" "$stage/chart/values.yaml"
    quietly "$helm" package "$stage/chart" --destination "$stage/out"
}

make_artifacts() {
    local artifact
    setup build release
    commit_time=$(git log -1 --format=%ct)
    if [[ ${artifacts[*]} =~ tarball|wheel|deb|image ]]; then make_program; fi
    mkdir -p "$dist"
    find "$dist" -type f ! -name "moldau[-_]${version}[-_.]*" -delete
    for artifact in "${artifacts[@]}"; do
        step "making the artifact $artifact"
        rm -rf "$stage"
        mkdir -p "$stage/out"
        "make_$artifact"
        mv "$stage"/out/* "$dist"
        (cd "$dist" && sha256sum moldau* >SHA256SUMS)
    done
    rm -rf "$stage"
}

check_artifacts() {
    local files=("${artifacts[@]/#/tests/artifacts/test_}")
    setup test fresh
    if [[ ${artifacts[*]} == *arm64* ]]; then setup arm64; fi
    step "trying the artifacts"
    python3 -B -m pytest -v -rs -p no:cacheprovider tests/artifacts/test_publishing.py "${files[@]/%/.py}"
}

artifacts=() makes=yes checks=yes level=9 build=build/optimized
while (($#)); do
    case $1 in
        tarball | wheel | deb | image | chart | arm64) artifacts+=("$1") ;;
        --no-check) checks='' ;;
        --check-only) makes='' ;;
        --fast) level=1 build=build/release ;;
        --tag)
            [[ ${2:-} == "v$version" ]] || usage_error "--tag '${2:-}' does not match CMakeLists.txt: expected v$version"
            shift
            ;;
        -h | --help) usage && exit ;;
        *) usage_error "release has no artifact or option $1; see ./dev release --help" ;;
    esac
    shift
done
((${#artifacts[@]})) || artifacts=(tarball wheel deb image chart arm64)
[[ -n $makes$checks ]] || usage_error "--no-check and --check-only exclude each other"
if [[ $(uname -m) != x86_64 ]] || ! grep -qx VERSION_CODENAME=bookworm /etc/os-release; then
    usage_error "release needs Debian 12 on amd64, whose libraries it bundles; use a debian:12 container"
fi
[[ -z $checks ]] || ((EUID == 0)) || usage_error "the checks mount file systems: run as root, or add --no-check"

if [[ -n $makes ]]; then make_artifacts; fi
if [[ -n $checks ]]; then check_artifacts; fi
step "done"
du -h build/dist/*
