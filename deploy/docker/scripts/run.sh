#!/bin/bash
# Replaces the start scripts of Kafka's images. Their callers often wait for a line of Kafka's log, as
# Testcontainers does.
announce() {
    while IFS= read -r line; do
        printf '%s\n' "$line"
        [[ $line =~ ^ready:\ node\ ([0-9]+) ]] || continue
        echo "in Kafka's words: Transitioning from RECOVERY to RUNNING. Kafka Server started." \
            "[KafkaServer id=${BASH_REMATCH[1]}] started"
    done
}

# Testcontainers for Node starts ZooKeeper in the same container, and waits until its port accepts connections.
if grep -qs zookeeper-server-start /testcontainers_start.sh; then
    export MOLDAU_HTTP_LISTENER=:2181
fi
exec /usr/lib/moldau/serve.sh > >(announce)
