#!/usr/bin/env bash
# ./dev image [--tag TAG] [--program FILE]: the container image, by podman, buildah or docker. It compiles in
# a container; with --program it takes a moldau that was built on this machine, which must be a Debian 12.
# --save FILE also writes the image to an archive for `docker load`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
tag=moldau program='' archive=''
while (($#)); do
    case $1 in
        --tag | --program | --save)
            if [[ -z ${2:-} ]]; then
                printf './dev image: %s needs a value\n' "$1" >&2
                exit 2
            fi
            case $1 in
                --tag) tag=$2 ;;
                --program) program=$2 ;;
                --save) archive=$2 ;;
            esac
            shift 2
            ;;
        *)
            printf "./dev image doesn't know %s\n" "$1" >&2
            exit 2
            ;;
    esac
done

# The first of them that works: a docker without its daemon does not.
builder=
for one in podman buildah docker; do
    if command -v "$one" >/dev/null && "$one" info >/dev/null 2>&1; then
        builder=$one
        break
    fi
done
if [[ -z $builder ]]; then
    printf './dev image: none of podman, buildah and docker works here; on Debian: apt-get install podman\n' >&2
    exit 1
fi

printf '==> building the image %s with %s\n' "$tag" "$builder"
if [[ -n $program ]]; then
    mkdir -p build
    folder=$(mktemp -d build/image.XXXXXX)
    trap 'rm -rf "$folder"' EXIT
    deploy/docker/collect.sh "$program" "$folder"
    "$builder" build --target prebuilt --file deploy/docker/Containerfile --tag "$tag" "$folder"
else
    "$builder" build --file deploy/docker/Containerfile --tag "$tag" .
fi

if [[ -n $archive && $builder == buildah ]]; then
    buildah push "$tag" "docker-archive:$archive:$tag"
elif [[ -n $archive ]]; then
    "$builder" save --output "$archive" "$tag"
fi
