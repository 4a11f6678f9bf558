"""The client's exception, and Kafka's error codes."""

from typing import Any

# https://kafka.apache.org/protocol#protocol_error_codes
OFFSET_OUT_OF_RANGE = 1
UNKNOWN_TOPIC_OR_PARTITION = 3
LEADER_NOT_AVAILABLE = 5
REQUEST_TIMED_OUT = 7
MESSAGE_TOO_LARGE = 10
NETWORK_EXCEPTION = 13
RECORD_LIST_TOO_LARGE = 18
NOT_ENOUGH_REPLICAS = 19
NOT_ENOUGH_REPLICAS_AFTER_APPEND = 20
ILLEGAL_GENERATION = 22
UNKNOWN_MEMBER_ID = 25
REBALANCE_IN_PROGRESS = 27
TOPIC_AUTHORIZATION_FAILED = 29
GROUP_AUTHORIZATION_FAILED = 30
CLUSTER_AUTHORIZATION_FAILED = 31
UNSUPPORTED_VERSION = 35
TOPIC_ALREADY_EXISTS = 36
INVALID_REQUEST = 42
OUT_OF_ORDER_SEQUENCE_NUMBER = 45
DUPLICATE_SEQUENCE_NUMBER = 46
UNKNOWN_PRODUCER_ID = 59
UNKNOWN_TOPIC_ID = 100
INVALID_RECORD_STATE = 121

# The codes that Kafka's clients treat as transient.
RETRIABLE = frozenset((2, 3, 5, 6, 7, 9, 13, 14, 15, 16, 19, 20, 41, 51, 56, 70, 71, 72, 74, 75, 78, 80, 83, 84, 88, 89,
                       100, 103, 106, 122, 123, 133))

_TOO_LARGE = "raise the topic's max.message.bytes, or send less in one record"
_NO_REPLICAS = "start the brokers that are missing: fewer replicas than min.insync.replicas are in sync"
_NO_PERMISSION = "give the right for it to the user that the client's certificate names"
_NO_TOPIC = "create the topic, or have the brokers do so (auto.create.topics.enable)"
_NEW_OWNER = "go on with poll(): others have been given the partitions, and read again what was not committed"
_TO_DO = {
    OFFSET_OUT_OF_RANGE: "seek() to moldau.OLDEST for what is still there",
    UNKNOWN_TOPIC_OR_PARTITION: _NO_TOPIC,
    MESSAGE_TOO_LARGE: _TOO_LARGE,
    NETWORK_EXCEPTION: "check that the addresses are those of controller listeners (port 19092), and that tls is given "
                       "if they speak it",
    RECORD_LIST_TOO_LARGE: _TOO_LARGE,
    NOT_ENOUGH_REPLICAS: _NO_REPLICAS,
    NOT_ENOUGH_REPLICAS_AFTER_APPEND: _NO_REPLICAS,
    ILLEGAL_GENERATION: _NEW_OWNER,
    UNKNOWN_MEMBER_ID: _NEW_OWNER,
    REBALANCE_IN_PROGRESS: _NEW_OWNER,
    UNKNOWN_TOPIC_ID: _NO_TOPIC,
    TOPIC_AUTHORIZATION_FAILED: _NO_PERMISSION,
    GROUP_AUTHORIZATION_FAILED: _NO_PERMISSION,
    CLUSTER_AUTHORIZATION_FAILED: _NO_PERMISSION,
}
# The remedy when the topic exists but the partition does not.
OTHER_PARTITION = "choose another partition, or give the topic more of them"


class Error(Exception):
    """A failed operation.

    `code`: Kafka's error code (https://kafka.apache.org/protocol#protocol_error_codes).
    `what`: the operation that failed; may be empty.
    `why`: the cause.
    `to_do`: a remedy; may be empty.
    """

    def __init__(self, code: int, why: str, what: str = "", to_do: str = "") -> None:
        super().__init__(code, why, what, to_do)
        self.code = code
        self.why = why
        self.what = what
        self.to_do = to_do or _TO_DO.get(code, "")  # by default, the usual remedy for the code

    def about(self, what: str) -> Error:
        """Returns a copy that names `what` as the failed operation."""
        return Error(self.code, self.why, what, self.to_do)

    @property
    def retriable(self) -> bool:
        """Whether Kafka classifies the error as transient, so that the same call may succeed later."""
        return self.code in RETRIABLE

    def __str__(self) -> str:
        text = f"{self.what}: {self.why}" if self.what else self.why
        return f"{text} (Kafka's error {self.code})" + (f". To do: {self.to_do}" if self.to_do else "")


def check(reply: Any) -> Any:
    """Returns the reply, or raises its first error: the top-level one, or that of a topic or an offset."""
    for row in (reply, *getattr(reply, "topics", ()), *getattr(reply, "offsets", ())):
        if getattr(row, "error_code", 0):
            raise Error(row.error_code, row.error_message)
    return reply
