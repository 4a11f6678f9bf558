"""The building blocks of the Python client. The producer and consumer have their own tests, and
tests/cluster/grpc/test_python_client.py runs against a real cluster."""

import collections
import contextlib
import random
import re
import subprocess

import grpc
import moldau
import pytest
from google.protobuf import descriptor_pb2
from moldau import batch, crc32c, errors, partitioner
from moldau.addresses import Addresses
from moldau.backoff import Backoff
from moldau.cluster import Cluster
from moldau.messages import METHODS

from tests.harness.paths import ROOT
from tests.python_client_fakes import Lost, Topic, records_in, run

# Self-signed, and valid for 100 years.
CERTIFICATE = """-----BEGIN CERTIFICATE-----
MIIBeDCCAR+gAwIBAgIUKMACAFqjbu91DSbj0/obg5CI9aIwCgYIKoZIzj0EAwIw
ETEPMA0GA1UEAwwGbm9ib2R5MCAXDTI2MTIyMTE2MTYwNloYDzIxMjYxMTI3MTYx
NjA2WjARMQ8wDQYDVQQDDAZub2JvZHkwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNC
AAT+/AXMH28Vt9wcdXUh7fgJ95cBGUmxzUvGE10NoKptE3BTMXBcoJ7ND04JHn7y
C0dZQqtqsJSbT1sA0S0CqJKao1MwUTAdBgNVHQ4EFgQUuCxcphJI9ArDpjhMu43w
jp+86OswHwYDVR0jBBgwFoAUuCxcphJI9ArDpjhMu43wjp+86OswDwYDVR0TAQH/
BAUwAwEB/zAKBggqhkjOPQQDAgNHADBEAiA3w7A1OWn6zqW+X5oNb98p0Oz02y2o
V916Y0XYdejHrAIgehxPgl68gefVoom3V9xXaR/0+WZyTxacJupkjtACj5E=
-----END CERTIFICATE-----
"""
KEY = """-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgkF8OzA2QBSxJZn8S
0qo2gw7cVrsFSRWxm8XDrCTaphahRANCAAT+/AXMH28Vt9wcdXUh7fgJ95cBGUmx
zUvGE10NoKptE3BTMXBcoJ7ND04JHn7yC0dZQqtqsJSbT1sA0S0CqJKa
-----END PRIVATE KEY-----
"""


def test_the_descriptor_set_matches_the_proto_file():
    actual = subprocess.run(["protoc", "--descriptor_set_out=/dev/stdout", "proto/broker.proto"], cwd=ROOT,
                          capture_output=True, check=True).stdout
    stored = (ROOT / "python/moldau/broker.binpb").read_bytes()
    read = descriptor_pb2.FileDescriptorSet.FromString
    assert read(stored) == read(actual), "python/moldau/messages.py says how to renew them"


def test_the_retriable_codes_match_kafkas():
    text = (ROOT / "common/kafka/errors_test.cc").read_text(encoding="utf-8")
    codes = re.search(r"expected = \{([\d,\s]+)\}", text)[1]
    assert errors.RETRIABLE == {int(code) for code in codes.split(",")}


def test_the_version_matches_the_projects():
    assert f"project(moldau VERSION {moldau.__version__} " in (ROOT / "CMakeLists.txt").read_text(encoding="utf-8")


def test_the_checksum_of_data_of_any_length():
    def plain(data):
        crc = 0xFFFFFFFF
        for byte in data:
            crc ^= byte
            for _ in range(8):
                crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
        return crc ^ 0xFFFFFFFF

    assert crc32c.crc32c(b"123456789") == 0xE3069283  # the standard check value
    data = random.Random(1).randbytes(12_000)
    for size in (*range(70), 443, 444, 445, 2_500, 5_003, 5_004, 5_005, 7_165, 12_000):
        assert crc32c.crc32c(data[:size]) == plain(data[:size]), size


def test_keys_are_hashed_as_kafkas_clients_do():
    known = {b"21": -973932308, b"foobar": -790332482, b"a-little-bit-long-string": -985981536,
             b"a-little-bit-longer-string": -1486304829, b"abc": 479470107,
             b"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8": -58897971}
    assert {key: partitioner.murmur2(key) for key in known} == {key: hash % 2 ** 32 for key, hash in known.items()}


def test_a_batch_has_its_records():
    records = [(5000, b"key", b"value" * 100, [("name", b"text"), ("näme", None)]), (4000, None, None, []),
               (2 ** 40, b"", b"", [])]
    large = (1, None, b"x" * 500, [])
    waiting = collections.deque((0, timestamp, batch.encode_body(*record), None)
                                for timestamp, *record in (*records, large, large))
    actual = batch.Batch(waiting, max_bytes=1000)
    assert len(waiting) == 2, "there is no room for them"
    for sequence in (2 ** 31 - 1, 0):
        numbers, read = records_in(actual.encode(batch.ProducerState(7, 1, sequence)))
        assert numbers == (7, 1, sequence)
        assert read == [(*record, [(name.encode(), text) for name, text in headers]) for *record, headers in records]
    assert batch.Batch(waiting, max_bytes=0).count == 1, "one has always room"


def test_a_backoff_doubles_up_to_its_maximum():
    backoff = Backoff(0.01, 0.5)
    assert [backoff.delay(failures) for failures in range(8)] == [0.01, 0.02, 0.04, 0.08, 0.16, 0.32, 0.5, 0.5]
    assert backoff.delay(10_000) == 0.5


def test_failed_addresses_are_avoided_for_a_while():
    addresses = Addresses("a:1, b:1")
    assert addresses.address_for(0, now=10) == "a:1"
    addresses.update("b:1", {0: "zero:1", 1: "one:1"}, now=10)
    assert not addresses.responded("zero:1")
    assert addresses.address_for(0, now=10) == "zero:1"
    assert addresses.failed("zero:1", now=10) == 1
    assert addresses.failed("zero:1", now=10.1) == 0  # part of the same failure
    assert addresses.address_for(0, now=10.2) != "zero:1"
    assert "zero:1" not in addresses.to_probe(10.2, routine=False, busy=())
    assert "zero:1" in addresses.to_probe(10.25, routine=False, busy=())
    assert addresses.address_for(0, now=10.25) != "zero:1", "until a probe succeeds"
    assert addresses.responded("zero:1")
    assert addresses.address_for(0, now=10.25) == "zero:1"
    addresses.failed("one:1", now=10)
    assert "one:1" not in addresses.to_probe(69, routine=False, busy=()), "it has never answered"
    assert "one:1" in addresses.to_probe(70, routine=False, busy=())
    for count in range(2000):
        for address in ("a:1", "b:1", "zero:1", "one:1"):
            addresses.failed(address, now=1000 * count)
    assert addresses.address_for(1, now=2_000_000), "one of them is tried whatever has failed"
    with pytest.raises(ValueError, match="HOST:PORT"):
        Addresses(" , ")


@pytest.mark.parametrize("wrong", ["localhost", "localhost:", "[::1]", "a:1,b", "http://localhost:19092"])
def test_an_address_without_a_port_is_rejected_immediately(wrong):
    with pytest.raises(ValueError, match="is not HOST:PORT"):
        moldau.Producer(wrong)


def test_lists_of_brokers_or_topics_are_rejected_with_advice():
    with pytest.raises(TypeError, match="'a:1', 'b:1'.*give one text"):
        moldau.Producer(["a:1", "b:1"])
    with pytest.raises(TypeError, match="'one', 'two'.*each as an argument of its own"):
        moldau.Consumer("a:1", ["one", "two"])


def test_stale_metadata_is_ignored():
    cluster = Cluster("a:1", None)

    def apply(topic_id, *leaders):
        partitions = [{"index": index, "leader": {"id": leader}} for index, leader in enumerate(leaders)]
        return cluster.update_topic(METHODS["Metadata"].reply(
            topics=[{"name": "topic", "topic_id": topic_id, "partitions": partitions}]))

    assert apply(b"first", 1) == (b"first", [1])
    assert apply(b"first", 2, 3) == (b"first", [2, 3])
    assert apply(b"first", 1) == (b"first", [2, 3])
    assert apply(b"second", 4) == (b"second", [4])
    assert apply(b"first", 2, 3) == (b"second", [4])


def test_a_broker_that_is_gone_is_logged_once(caplog):
    caplog.set_level("INFO", "moldau")
    cluster = Cluster("a:1", None)

    def lose():
        raise Lost

    for result in (lambda: None, lose, lose, lambda: None, lambda: None):
        with contextlib.suppress(moldau.Error):
            cluster.result_of("a:1", result)
    assert [(record.levelname, record.message) for record in caplog.records] == [
        ("WARNING", "a:1 is left alone for a while: the connection was lost"), ("INFO", "a:1 answers again")]


def test_an_unreachable_cluster_causes_a_warning(caplog):
    """Other brokers cause no warning once one responds, since it forwards their requests."""
    caplog.set_level("INFO", "moldau")
    cluster = Cluster("a:1,b:1", None)

    def lose():
        raise Lost

    for address, result in (("a:1", lose), ("b:1", lambda: None), ("c:1", lose)):
        with contextlib.suppress(moldau.Error):
            cluster.result_of(address, result)
    assert [record.levelname for record in caplog.records] == ["WARNING", "INFO"]


@pytest.fixture
def tls(tmp_path):
    files = {"ca": CERTIFICATE, "certificate": CERTIFICATE, "key": KEY}
    for name, text in files.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    return moldau.Tls(**{name: tmp_path / name for name in files})


def test_unusable_tls_files_are_rejected(tls):
    assert Cluster("a:1", tls)
    for path, text in ((tls.ca, "none"), (tls.key, CERTIFICATE), (tls.certificate, "")):
        before = path.read_text(encoding="utf-8")
        path.write_text(text, encoding="utf-8")
        with pytest.raises(ValueError, match=f"{path}.*To do: give files in PEM"):
            moldau.Producer("a:1", tls=tls)
        path.write_text(before, encoding="utf-8")
    with pytest.raises(FileNotFoundError, match="gone"):
        moldau.Consumer("a:1", tls=moldau.Tls(tls.ca, tls.certificate, "gone"))


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"])
def test_pem_files_may_be_saved_on_windows(tls, encoding):
    expected = moldau.tls.read(tls)
    for path in (tls.ca, tls.key, tls.certificate):
        path.write_text(path.read_text(encoding="utf-8"), encoding=encoding, newline="\r\n")
    assert moldau.tls.read(tls) == expected


def test_renewed_certificates_are_used_once_a_connection_fails(tls, monkeypatch):
    class Broker(Topic):
        def Metadata(self, request, timeout):
            if tls.certificate.read_bytes() != self.certificate:
                raise Lost  # the old certificate has expired
            return super().Metadata(request, timeout)

    def connect(address, credentials, options):
        broker = Broker()
        _, _, broker.certificate = credentials
        return broker

    monkeypatch.setattr(grpc, "ssl_channel_credentials", lambda *keys: keys)
    monkeypatch.setattr(grpc, "secure_channel", connect)
    cluster = Cluster("a:1", tls)
    cluster.topic("topic", timeout=60)
    tls.certificate.write_text(CERTIFICATE + "\n", encoding="utf-8")
    cluster.topic("topic", timeout=60)


FORKING = """
import concurrent.futures, os
import grpc, moldau
from python_client_fakes import Group, Leader

class Broker(Leader):
    def close(self):
        print("closed", flush=True)

grpc.insecure_channel = lambda address, _: Group() if address == "group:1" else Broker()
used, unused = moldau.Producer("leader:1"), moldau.Producer("leader:1")
consumer = moldau.Consumer("group:1", "topic", group="readers")
next(consumer)
used.deliver("topic", b"").result()
other = concurrent.futures.ThreadPoolExecutor(1)
other.submit(used._lock.acquire).result()

if os.fork() == 0:
    for use in (lambda: used.send("topic", b""), used.flush, lambda: consumer.seek("topic", 0), lambda: list(consumer)):
        try:
            use()
        except RuntimeError as why:
            print(why, flush=True)
    used.close()
    consumer.close()
    for producer in (unused, moldau.Producer("leader:1")):
        print(producer.deliver("topic", b"").result(), flush=True)
else:
    os.wait()
    other.submit(used._lock.release).result()
    print(used.deliver("topic", b"").result())
"""


def test_a_forked_child_uses_nothing_that_its_parent_has_used():
    """Not even a lock, which another thread may have held."""
    *refusals, one, two, closed_one, closed_two, parent, closed_three = run(FORKING).splitlines()
    assert len(refusals) == 4 and all("make another producer or consumer here" in error for error in refusals), refusals
    assert one == two == "Position(partition=0, offset=0)" and parent == "Position(partition=0, offset=1)"
    assert closed_one == closed_two == closed_three == "closed"
