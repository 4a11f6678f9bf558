"""Creates topics."""

import contextlib
from collections.abc import Mapping

from moldau import errors
from moldau.cluster import Cluster
from moldau.errors import Error
from moldau.tls import Tls

_MAX_COUNT = 0x7FFFFFFF


def create_topic(brokers: str, name: str, *, partitions: int | None = None, replication_factor: int | None = None,
                 configs: Mapping[str, str | int | float | bool] | None = None, tls: Tls | None = None,
                 timeout: float = 60.0) -> bool:
    """Creates a topic. Settings that are not given use the cluster's defaults. Raises Error if the cluster rejects the
    request or does not respond within `timeout` seconds.

    Returns True if the topic was created. Returns False, and changes nothing, if it already exists. That includes a
    topic created by an earlier attempt of this call whose response was lost."""
    for setting, count in (("partitions", partitions), ("replication_factor", replication_factor)):
        if count is not None and not (isinstance(count, int) and 0 < count <= _MAX_COUNT):
            raise ValueError(f"{setting} is {count!r}; give a positive whole number, or None for the cluster's default")
    request = {"name": name, "partitions": partitions, "replication_factor": replication_factor,
               "configs": {key: _config_text(key, value) for key, value in (configs or {}).items()}}
    with contextlib.closing(Cluster(brokers, tls)) as cluster:
        try:
            cluster.call_with_retries(f"create_topic() for {name}", "CreateTopic", request, timeout)
        except Error as error:
            if error.code != errors.TOPIC_ALREADY_EXISTS:
                raise
            return False
    return True


def _config_text(key: str, value: object) -> str:
    if not isinstance(value, (str, int, float)):
        raise TypeError(f"the config {key!r} is {value!r}; give a str, a number or a bool")
    return str(value).lower() if isinstance(value, bool) else str(value)
