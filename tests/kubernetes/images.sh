#!/usr/bin/env bash
# images.sh FOLDER MOLDAU: writes there the images that machines start with, as archives: Moldau's, under
# the name that a manifest without a registry means, and the one that every pod has.
set -euo pipefail
folder=$1 moldau=$2
root=$(dirname "${BASH_SOURCE[0]}")/../..
mkdir -p "$folder"

"$root/dev" image --program "$moldau" --tag docker.io/library/moldau:latest
podman save --output "$folder/moldau.tar" docker.io/library/moldau:latest

mkdir "$folder/pause"
cp /usr/bin/catatonit "$folder/pause"
podman build --quiet --tag localhost/pause:latest --file - "$folder/pause" >/dev/null <<TEXT
FROM scratch
COPY catatonit /
ENTRYPOINT ["/catatonit", "-P"]
TEXT
podman save --output "$folder/pause.tar" localhost/pause:latest
