#!/bin/bash
# The image's entry point. The arguments are those of moldau, `test-cluster`, or a program of the image, as in `sh -c …`.
if [[ ${1-} == serve ]]; then
    exec /usr/lib/moldau/serve.sh "${@:2}"
elif [[ ${1-} == test-cluster ]]; then
    exec /usr/lib/moldau/test-cluster.sh "${@:2}"
elif [[ ${1-} == */* || -f /usr/bin/${1-} ]]; then
    exec "$@"
fi
exec /usr/bin/moldau "$@"
