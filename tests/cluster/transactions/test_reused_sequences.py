"""librdkafka reuses the sequence numbers of records that it drops on an abort, even if they are in the log."""

import logging

import confluent_kafka

from tests.cluster.transactions.test_transactions import producer, read
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support import calls

TOPIC = "payments"


def commit(writer, value):
    """Returns the error that made the transaction abort, or None."""
    writer.begin_transaction()
    writer.produce(TOPIC, value)
    try:
        writer.commit_transaction(TIMEOUT_SECONDS)
    except confluent_kafka.KafkaException as failure:
        (error,) = failure.args
        assert error.txn_requires_abort(), error
        writer.abort_transaction(TIMEOUT_SECONDS)
        return error
    return None


def test_a_transaction_after_an_abort_keeps_its_records(three, caplog):
    three.start()
    with three.connect() as admin:
        calls.create_on(admin, TOPIC, [0, 1])
    three("topic", "alter", TOPIC, "-c", "min.insync.replicas=2")
    producer(three, "creates-the-coordinator")
    caplog.set_level(logging.DEBUG, "librdkafka")
    writer = producer(three, "payer", **{"request.timeout.ms": 200, "retry.backoff.ms": 5000, "debug": "msg",
                                         "logger": logging.getLogger("librdkafka")})
    writer.begin_transaction()
    writer.produce(TOPIC, "aborted")
    assert writer.flush(TIMEOUT_SECONDS) == 0

    # The leader appends the record, but can't acknowledge it.
    three.local("pause", 1, "--machine")
    writer.produce(TOPIC, "aborted while waiting for a retry")

    def waits_for_retry():
        writer.poll(0.05)
        return "encountered error" in caplog.text

    wait_until(waits_for_retry, "the produce has failed")
    three.local("resume", 1)
    writer.abort_transaction(TIMEOUT_SECONDS)

    if commit(writer, "committed"):
        assert commit(writer, "committed") is None
    wait_until(lambda: read(three, TOPIC) == ["committed"], "the committed record is read")
