"""Test cases for the Python clients that support transactions, in addition to those in scenarios.py.

api.producer(transactional_id=...) is ready to begin(), and has send_offsets(consumer, {(topic, partition):
offset}), commit() and abort(); api.consumer(committed=True) reads committed records only.
"""

from tests.clients.scenarios import expect, make_topic, read, until

QUIET_SECONDS = 1.0  # how long a consumer polls to confirm that nothing arrives


def values(records):
    return [record.value for record in records]


def reader(api, topic, partitions=(0,), **options):
    consumer = api.consumer(**options)
    consumer.assign(topic, list(partitions))
    consumer.seek_to_beginning()
    return consumer


def send(producer, topic, *values, partition=0):
    for value in values:
        producer.send(topic, value, partition=partition)
    producer.flush()


def commit(api, run):
    """Records in all partitions become visible when the transaction commits, and not before."""
    topic = run.name("transaction")
    make_topic(api, topic, 3)
    producer = api.producer(transactional_id=run.name("commit-id"))
    committed = reader(api, topic, range(3), committed=True)
    producer.begin()
    for partition in range(3):
        send(producer, topic, b"one", b"two", partition=partition)
    uncommitted = reader(api, topic, range(3))
    expect(sorted(values(read(uncommitted, 6))), [b"one"] * 3 + [b"two"] * 3, "uncommitted records")
    expect(committed.poll(QUIET_SECONDS), [], "committed records before the commit")
    producer.commit()
    records = read(committed, 6)
    expect(sorted((r.partition, r.offset, r.value) for r in records),
           [(p, i, value) for p in range(3) for i, value in enumerate((b"one", b"two"))], "committed records")
    for client in (uncommitted, committed, producer):
        client.close()


def abort(api, run):
    topic = run.name("aborted")
    make_topic(api, topic, 1)
    producer = api.producer(transactional_id=run.name("abort-id"))
    for number in range(3):
        producer.begin()
        send(producer, topic, b"aborted %d" % number)
        producer.abort()
        producer.begin()
        send(producer, topic, b"committed %d" % number)
        producer.commit()
    committed = reader(api, topic, committed=True)
    expect(values(read(committed, 3)), [b"committed %d" % i for i in range(3)], "committed records")
    uncommitted = reader(api, topic)
    everything = [b"%s %d" % (outcome, i) for i in range(3) for outcome in (b"aborted", b"committed")]
    expect(values(read(uncommitted, 6)), everything, "uncommitted records")
    for client in (uncommitted, committed, producer):
        client.close()


def fencing(api, run):
    """A second producer with the same id fences the first and aborts its open transaction."""
    topic, name = run.name("fenced"), run.name("fenced-id")
    make_topic(api, topic, 1)
    first = api.producer(transactional_id=name)
    first.begin()
    send(first, topic, b"of the first")
    second = api.producer(transactional_id=name)
    try:
        first.commit()
    except Exception as error:
        assert "fence" in repr(error).lower() or "epoch" in repr(error).lower(), repr(error)
    else:
        raise AssertionError("a fenced producer could commit")
    second.begin()
    send(second, topic, b"of the second")
    second.commit()
    committed = reader(api, topic, committed=True)
    expect(values(read(committed, 1)), [b"of the second"], "committed records")
    for client in (committed, second):
        client.close()


def offsets(api, run):
    """A group's offsets are committed with the transaction, or not at all."""
    topic, group = run.name("positions"), run.name("positions-group")
    make_topic(api, topic, 1)
    producer = api.producer(transactional_id=run.name("positions-id"))
    producer.begin()
    send(producer, topic, *(b"%d" % i for i in range(10)))
    producer.commit()
    consumer = api.consumer(group=group, committed=True)
    consumer.subscribe([topic])
    expect(values(read(consumer, 10)), [b"%d" % i for i in range(10)], "records of the group")
    consumer.commit(topic, 0, 2)

    for offset, end in ((7, producer.abort), (5, producer.commit)):
        producer.begin()
        send(producer, topic, b"taken further")
        producer.send_offsets(consumer, {(topic, 0): offset})
        end()
    until("the position is that of the commit", lambda: consumer.committed(topic, 0) == 5)
    consumer.close()
    resumed = api.consumer(group=group, committed=True)
    resumed.subscribe([topic])
    expect(values(read(resumed, 6)), [b"5", b"6", b"7", b"8", b"9", b"taken further"], "records after resuming")
    for client in (resumed, producer):
        client.close()


CASES = {"transaction_commit": commit, "transaction_abort": abort, "transaction_fencing": fencing,
         "transaction_offsets": offsets}
