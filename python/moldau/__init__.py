"""Moldau's Python client: produces and consumes records over gRPC.

    with moldau.Producer("localhost:19092") as producer:
        producer.send("greetings", "hello")

    for record in moldau.Consumer("localhost:19092", "greetings"):
        print(record.offset, record.value)

A request that fails raises moldau.Error, whose message gives the cause and a remedy.
"""

from moldau.admin import create_topic
from moldau.calls import NEWEST, OLDEST
from moldau.consumer import Consumer
from moldau.errors import Error
from moldau.producer import Position, Producer
from moldau.serialization import DeserializationError, Record
from moldau.share_consumer import ShareConsumer, ShareRecord
from moldau.share_reader import AcknowledgeResult, AcknowledgeType
from moldau.tls import Tls

ACCEPT = AcknowledgeType.ACCEPT
RELEASE = AcknowledgeType.RELEASE
REJECT = AcknowledgeType.REJECT
RENEW = AcknowledgeType.RENEW

__version__ = "0.5.0"  # as in CMakeLists.txt
__all__ = ["ACCEPT", "NEWEST", "OLDEST", "REJECT", "RELEASE", "RENEW", "AcknowledgeResult", "AcknowledgeType",
           "Consumer", "DeserializationError", "Error", "Position", "Producer", "Record", "ShareConsumer",
           "ShareRecord", "Tls", "__version__", "create_topic"]
