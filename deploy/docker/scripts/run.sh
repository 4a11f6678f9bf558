#!/bin/bash
# Replaces the start scripts of Kafka's images. Their callers often wait for a line of Kafka's log, as
# Testcontainers does.
announce() {
    while IFS= read -r line; do
        printf '%s\n' "$line"
        [[ $line != ready:* ]] || echo "in Kafka's words: Transitioning from RECOVERY to RUNNING. Kafka Server started"
    done
}

exec /usr/lib/moldau/serve.sh > >(announce)
