"""`cluster features` shows and changes the feature levels."""

from tests.harness.command import ERROR, USAGE
from tests.support.wire import Body

NAME = "metadata.version"
TRANSACTIONS = "transaction.version"
GROUPS = "group.version"
SHARE_GROUPS = "share.version"
STREAMS_GROUPS = "streams.version"
UNSUPPORTED_VERSION = 35


def levels(cluster):
    """The level of each feature, and the newest that the broker supports."""
    out = {}
    for feature in cluster("cluster", "features", "-o", "json").json["features"]:
        (supported,) = feature["supported"]
        assert supported["broker"] == 0
        out[feature["feature"]] = feature["level"], supported["most"]
    return out


def heartbeat_errors(cluster):
    """The errors of a ConsumerGroupHeartbeat and a ShareGroupHeartbeat that join a group."""
    consumer = Body("ConsumerGroupHeartbeat", 1).string("readers", "ann").i32(0).string(None, None).i32(30_000)
    consumer.array(["t"], Body.string).string(None, None).array([])
    share = Body("ShareGroupHeartbeat", 1).string("workers", "ann").i32(0).string(None).array(["t"], Body.string)
    with cluster.connect() as connection:
        responses = [connection.call(body.tags()) for body in (consumer, share)]
    return [(response.i32(), response.i16())[1] for response in responses]


def test_levels_are_shown_raised_and_lowered(cluster):
    cluster.start()
    now, newest = levels(cluster)[NAME]
    assert now == newest, "a new cluster begins with the newest"
    assert f"{NAME}     {newest}" in cluster("cluster", "features").out
    assert "nothing to change" in cluster("cluster", "features", "upgrade").out

    cluster("cluster", "features", "downgrade", "--feature", f"{NAME}={newest - 1}")
    assert levels(cluster)[NAME] == (newest - 1, newest)
    told = cluster("cluster", "features", "upgrade", "-f", f"{NAME}={newest}", "--dry-run", "-o", "json").json
    assert told == {"changed": [{"feature": NAME, "from": newest - 1, "to": newest}], "dry_run": True}
    assert levels(cluster)[NAME][0] == newest - 1
    answer = cluster("cluster", "features", "upgrade", "-f", f"{NAME}={newest}")
    assert answer.out == f"{NAME} changed from {newest - 1} to {newest}\n"
    assert levels(cluster)[NAME][0] == newest

    answer = cluster("cluster", "features", "upgrade", "-f", f"{NAME}={newest + 1}", code=ERROR)
    assert f"node 0 supports {NAME} 1 to {newest}, not {newest + 1}" in answer.err
    cluster("cluster", "features", "upgrade", "-f", NAME, code=USAGE)
    cluster("cluster", "features", "downgrade", code=USAGE)


def test_the_transaction_version_goes_with_the_metadata_version(cluster):
    cluster.start()
    assert levels(cluster)[TRANSACTIONS] == (2, 2)
    cluster("cluster", "features", "downgrade", "--feature", f"{NAME}=2")
    assert levels(cluster)[TRANSACTIONS] == (0, 2)
    answer = cluster("cluster", "features", "upgrade", "-f", f"{TRANSACTIONS}=2", code=ERROR)
    assert f"{TRANSACTIONS} 2 needs {NAME} 3" in answer.err
    cluster("cluster", "features", "upgrade")
    assert levels(cluster) == {NAME: (14, 14), TRANSACTIONS: (2, 2), GROUPS: (1, 1), SHARE_GROUPS: (2, 2),
                               STREAMS_GROUPS: (1, 1)}


def test_the_group_features_need_metadata_version_10(cluster):
    cluster.start()
    cluster("cluster", "features", "downgrade", "--feature", f"{NAME}=9")
    assert levels(cluster) == {NAME: (9, 14), TRANSACTIONS: (2, 2), GROUPS: (0, 1), SHARE_GROUPS: (0, 2),
                               STREAMS_GROUPS: (0, 1)}
    assert heartbeat_errors(cluster) == [UNSUPPORTED_VERSION, UNSUPPORTED_VERSION]
    for feature in (GROUPS, SHARE_GROUPS):
        answer = cluster("cluster", "features", "upgrade", "-f", f"{feature}=1", code=ERROR)
        assert f"{feature} 1 needs {NAME} 10" in answer.err
