"""confluent-kafka, over librdkafka: the newest wheel, and Debian's over Debian's librdkafka."""



import confluent_kafka
from confluent_kafka import OFFSET_BEGINNING, OFFSET_END, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

from tests.clients import groups, scenarios, security, serializers, transactions
from tests.clients.scenarios import Record

if not confluent_kafka.version()[0].startswith("1."):
    from confluent_kafka.admin import AlterConfigOpType, ConfigEntry

    from tests.clients.confluent_kafka import schemas

VERSION = confluent_kafka.version()[0]
OLD = VERSION.startswith("1.")
SECURITY = security.librdkafka_options()
CLASSIC_CASES = {**scenarios.CASES, **transactions.CASES}


class Producer:
    def __init__(self, bootstrap, acks="all", codec="none", idempotent=False, transactional_id=None):
        self.delivered = []
        self.errors = []
        settings = {"bootstrap.servers": bootstrap, "acks": str(acks), "compression.type": codec,
                    "enable.idempotence": idempotent or bool(transactional_id), "linger.ms": 5, **SECURITY}
        if transactional_id:
            settings["transactional.id"] = transactional_id
        self.producer = confluent_kafka.Producer(settings)
        if transactional_id:
            self.producer.init_transactions(60)

    def send(self, topic, value, key=None, headers=(), partition=None, timestamp_ms=None):
        options = {} if partition is None else {"partition": partition}
        if timestamp_ms is not None:
            options["timestamp"] = timestamp_ms
        self.producer.produce(topic, value, key, headers=list(headers),
                              on_delivery=self.on_delivery, **options)

    def on_delivery(self, error, message):
        if error:
            self.errors.append(error)
        else:
            self.delivered.append((message.partition(), message.offset()))

    def flush(self):
        left = self.producer.flush(20)
        assert left == 0 and not self.errors, f"{left} not delivered, errors {self.errors[:1]}"
        delivered, self.delivered = self.delivered, []
        return delivered

    def begin(self):
        self.producer.begin_transaction()

    def send_offsets(self, consumer, offsets):
        self.producer.send_offsets_to_transaction(
            [TopicPartition(*tp, offset) for tp, offset in offsets.items()],
            consumer.consumer.consumer_group_metadata(), 60)

    def commit(self):
        self.producer.commit_transaction(60)

    def abort(self):
        self.producer.abort_transaction(60)

    def close(self):
        pass


class Consumer:
    def __init__(self, bootstrap, group, reset, committed, protocol):
        self.consumer = confluent_kafka.Consumer({
            "bootstrap.servers": bootstrap, "group.id": group or "not-used",
            "isolation.level": "read_committed" if committed else "read_uncommitted",
            "auto.offset.reset": reset, "enable.auto.commit": False,
            **({"heartbeat.interval.ms": 300} if protocol == "classic" else {"group.protocol": protocol}),
            "fetch.wait.max.ms": 100, **SECURITY})
        self.assigned = []
        self.pending = None

    def subscribe(self, topics):
        self.consumer.subscribe(topics)

    def assign(self, topic, partitions):
        self.pending = self.assigned = [TopicPartition(topic, p) for p in partitions]

    def poll(self, seconds):
        # Not earlier: an assignment starts an offset reset, which would race with a seek that follows it.
        if self.pending:
            self.consumer.assign(self.pending)
            self.pending = None
        records = []
        # Asked for many, it waits for them all, or until the time is over.
        for message in self.consumer.consume(1, seconds) + self.consumer.consume(500, 0):
            if message.error():
                raise confluent_kafka.KafkaException(message.error())
            records.append(Record(
                message.partition(), message.offset(), message.key(), message.value(),
                tuple(tuple(header) for header in message.headers() or ()),
                message.timestamp()[1]))
        return records

    def seek_to_beginning(self):
        self.assign_at(OFFSET_BEGINNING)

    def seek_to_end(self):
        # OFFSET_END is looked up when fetching begins; the tests need the end of now.
        self.assign_at(OFFSET_END, resolve=True)

    def assign_at(self, offset, resolve=False):
        partitions = []
        for tp in self.assigned:
            at = self.bounds(tp.topic, tp.partition)[1] if resolve else offset
            partitions.append(TopicPartition(tp.topic, tp.partition, at))
        self.resolved = {(tp.topic, tp.partition): tp.offset for tp in partitions}
        self.pending = partitions

    def seek(self, topic, partition, offset):
        self.pending = [TopicPartition(topic, partition, offset)]

    def position(self, topic, partition):
        at = self.consumer.position([TopicPartition(topic, partition)])[0].offset
        return at if at >= 0 else self.resolved[topic, partition]

    def bounds(self, topic, partition):
        return self.consumer.get_watermark_offsets(TopicPartition(topic, partition), timeout=60)

    def offset_for_time(self, topic, partition, timestamp_ms):
        asked = [TopicPartition(topic, partition, timestamp_ms)]
        found = self.consumer.offsets_for_times(asked, timeout=60)[0]
        return None if found.offset < 0 else found.offset

    def commit(self, topic, partition, offset):
        self.consumer.commit(offsets=[TopicPartition(topic, partition, offset)],
                             asynchronous=False)

    def committed(self, topic, partition):
        return self.consumer.committed([TopicPartition(topic, partition)], timeout=60)[0].offset

    def assignment(self):
        return sorted(tp.partition for tp in self.consumer.assignment())

    def close(self):
        self.consumer.close()


class ShareConsumer:
    def __init__(self, bootstrap, group, topic):
        self.consumer = confluent_kafka.ShareConsumer({
            "bootstrap.servers": bootstrap, "group.id": group, "share.acknowledgement.mode": "explicit",
            "fetch.wait.max.ms": 100, **SECURITY})
        self.consumer.subscribe([topic])

    def poll(self, seconds):
        self.messages = list(self.consumer.poll(seconds))
        for message in self.messages:
            if message.error():
                raise confluent_kafka.KafkaException(message.error())
        return [(message.value(), message.delivery_count()) for message in self.messages]

    def acknowledge(self, outcomes):
        for message, outcome in zip(self.messages, outcomes, strict=True):
            self.consumer.acknowledge(message, confluent_kafka.AcknowledgeType(outcome))
        errors = [error for error in self.consumer.commit_sync().values() if error]
        assert not errors, errors

    def close(self):
        self.consumer.close()


def done(futures):
    """The results of an admin call, by name; raises what the broker refused."""
    return {name: future.result(20) for name, future in futures.items()}


class Api:
    client = f"confluent-{VERSION}".replace(".", "")
    absent = {
        "delete_group": "1.7.0 has no call for it",
        "delete_records": "1.7.0 has no delete_records",
        **dict.fromkeys(groups.cases(CLASSIC_CASES), "librdkafka 2.0.2 knows the classic protocol only"),
    } if OLD else {}

    def __init__(self, bootstrap):
        self.bootstrap = bootstrap
        self.admin = AdminClient({"bootstrap.servers": bootstrap, **SECURITY})

    def producer(self, **options):
        return Producer(self.bootstrap, **options)

    def consumer(self, group=None, reset="earliest", committed=False, protocol="classic"):
        return Consumer(self.bootstrap, group, reset, committed, protocol)

    def share_consumer(self, group, topic):
        return ShareConsumer(self.bootstrap, group, topic)

    def create_topic(self, topic, partitions, config=None):
        done(self.admin.create_topics([NewTopic(topic, partitions, 1, config=config or {})]))

    def topics(self):
        return list(self.admin.list_topics(timeout=60).topics)

    def partitions(self, topic):
        return len(self.admin.list_topics(topic, timeout=60).topics[topic].partitions)

    def delete_topic(self, topic):
        done(self.admin.delete_topics([topic], operation_timeout=60))

    def config(self, topic):
        return self.describe("topic", topic)

    def broker_config(self):
        return self.describe("broker", str(next(iter(self.admin.list_topics(timeout=60).brokers))))

    def describe(self, kind, name):
        resource = ConfigResource(kind, name)
        entries = done(self.admin.describe_configs([resource]))[resource]
        return {key: entry.value for key, entry in entries.items()}

    def set_config(self, topic, config):
        if OLD:
            done(self.admin.alter_configs([ConfigResource("topic", topic, set_config=config)]))
            return
        entries = [ConfigEntry(key, value, incremental_operation=AlterConfigOpType.SET)
                   for key, value in config.items()]
        done(self.admin.incremental_alter_configs(
            [ConfigResource("topic", topic, incremental_configs=entries)]))

    def add_partitions(self, topic, total):
        done(self.admin.create_partitions([NewPartitions(topic, total)]))

    def groups(self):
        if OLD:
            return [group.id for group in self.admin.list_groups(timeout=60)]
        return [group.group_id for group in self.admin.list_consumer_groups().result(20).valid]

    def describe_group(self, group, protocol="classic"):
        if OLD:
            described = self.admin.list_groups(group, timeout=60)[0]
            return described.state, len(described.members)
        described = done(self.admin.describe_consumer_groups([group]))[group]
        if described.type.name.lower() != protocol:
            return described.type.name, len(described.members)
        return described.state.name.capitalize(), len(described.members)

    def delete_group(self, group):
        done(self.admin.delete_consumer_groups([group]))

    def delete_records(self, topic, partition, offset):
        done(self.admin.delete_records([TopicPartition(topic, partition, offset)]))

    def is_error(self, error, _name, code):
        return isinstance(error, confluent_kafka.KafkaException) and error.args[0].code() == code


CASES = {**CLASSIC_CASES, **groups.cases(CLASSIC_CASES)}
if serializers.URL and not OLD:
    CASES |= schemas.CASES

if __name__ == "__main__":
    scenarios.main(Api, CASES)
