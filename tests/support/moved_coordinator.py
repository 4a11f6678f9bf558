"""Calls of librdkafka to a group's coordinator, which may have just moved."""

from confluent_kafka import KafkaError, KafkaException

from tests.harness.waiting import wait_until


def at_coordinator(request):
    """Retries the request on NOT_COORDINATOR, which librdkafka leaves to the application, and returns its result."""
    def attempt():
        try:
            return request()
        except KafkaException as error:
            if error.args[0].code() != KafkaError.NOT_COORDINATOR:
                raise
            return None
    return wait_until(attempt, "the group has its coordinator")
