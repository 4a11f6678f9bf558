"""`moldau lab test` with the programs of examples/failover that use librdkafka, and with a user's mistakes."""

import sys

import pytest

from tests.harness.command import OK, USAGE
from tests.support.lab_program import BROKEN, EXAMPLES, REGISTRY_FAULT, WITH_SCHEMA, faults_with, lab_test, usual_faults

SHORT = "wait until processed\naim close after Produce topic={output}\nheal\nwait until processed\n"
SOUND = (sys.executable, EXAMPLES / "billing.py")
FAULTY = (sys.executable, EXAMPLES / "billing_faulty.py")
EARLIEST = '"auto.offset.reset": "earliest", "group.id"'
# Each instance has its own transactional id, and commits no group metadata. A transaction is open nearly all the time.
UNFENCED = """
import os, time
from confluent_kafka import Consumer, Producer
brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
group = {**brokers, "group.id": "billing", "enable.auto.commit": False, "auto.offset.reset": "earliest"}
consumer, anonymous = Consumer(group), Consumer(group).consumer_group_metadata()
producer = Producer({**brokers, "transactional.id": os.environ["LAB_INSTANCE"]})
producer.init_transactions()
consumer.subscribe(["orders"])
while True:
    if orders := consumer.consume(1000, 0.02):
        offsets = [one for one in consumer.position(consumer.assignment()) if one.offset >= 0]
        producer.begin_transaction()
        for order in orders:
            producer.produce("invoices", key=order.key())
        producer.flush()
        time.sleep(2)
        producer.send_offsets_to_transaction(offsets, anonymous)
        producer.commit_transaction()
"""


def test_a_sound_program_passes_all_faults(tmp_path):
    result, report = lab_test(tmp_path, SOUND)
    assert result.code == OK, result
    program = report["program"]
    acknowledged = sum(partition["acknowledged"] for partition in report["partitions"])
    assert program["checked"] == acknowledged - program["trimmed"]
    assert "exactly once and in order" in result.out
    assert "not checked: the lab deleted them before the program read them" in result.out


def test_a_faulty_program_gets_its_likely_mistakes(tmp_path):
    result, report = lab_test(tmp_path, FAULTY)
    assert result.code == BROKEN, result
    assert "enable.idempotence" in faults_with(report, "doubled")["aim close after Produce topic=invoices times=3"]
    assert "auto.offset.reset" in faults_with(report, "missing")["stop the program"]
    findings = report["program"]["findings"]
    assert sum(len(finding["records"]) for finding in findings) == report["anomaly_count"]
    for name in ("report.html", "junit.xml"):
        assert "auto.offset.reset=earliest" in (tmp_path / "report" / name).read_text(encoding="utf-8")


def test_a_late_commit_tears_the_next_transaction_of_an_impatient_client(tmp_path):
    result, report = lab_test(tmp_path, (*SOUND, "socket.timeout.ms=2000"), scenario=usual_faults("A commit is so"))
    assert result.code == BROKEN, result
    assert "late commit" in faults_with(report, "doubled")["aim delay 7s before EndTxn,OffsetCommit"]


@pytest.mark.parametrize("mistakes", [[], ["--skip-bad-orders"]], ids=["sound", "faulty"])
def test_a_failing_registry_makes_no_order_bad(tmp_path, mistakes):
    result, report = lab_test(tmp_path, (sys.executable, EXAMPLES / "schema_billing.py", *mistakes), *WITH_SCHEMA,
                              scenario=usual_faults("The schema registry").replace("10s", "2s"))
    assert result.code == (BROKEN if mistakes else OK), result
    assert ("schema registry has failed" in faults_with(report, "missing").get(REGISTRY_FAULT, "")) == bool(mistakes)


def test_at_least_once_allows_duplicates_of_records_that_a_field_matches(tmp_path):
    records = tmp_path / "orders.json"
    records.write_text('\ufeff{"key": "eve", "value": {"order": {"id": "o-{n}"}}}\r\n', encoding="utf-8")
    result, report = lab_test(tmp_path, FAULTY, "--expect", "at-least-once", "--any-order", "--records", records,
                              "--match", "field:order.id", scenario=SHORT)
    assert result.code == OK, result
    assert report["program"]["doubled"] > 0


@pytest.mark.parametrize(("program", "options", "scenario", "message"), [
    (["no-such-program"], [], None, "no-such-program: not found"),
    (SOUND, ["--match", "header:trace"], "wait until processed, at most 8s\n", "has the header trace of an input"),
    (SOUND, [], "aim hold before ShareFetch\nwait until it shows, at most 1s\n", "had no effect"),
    (SOUND, ["--match", "value"], None, "none of key, header:NAME"),
    (SOUND, [*WITH_SCHEMA, "--match", "field:id"], None, "reads only JSON"),
    (SOUND, [], "aim close after Produce topic={ouput}\n", "only {input} and {output}"),
    (SOUND, [], "transactions\nload 1s\n", "can't have `transactions`")], ids=range(7))
def test_a_run_that_proves_nothing_is_inconclusive(tmp_path, program, options, scenario, message):
    result, _ = lab_test(tmp_path, program, *options, scenario=scenario)
    assert result.code == USAGE and message in result.err, result


def test_a_slow_program_is_not_called_stuck(tmp_path):
    slow = "import time\n" + FAULTY[1].read_text(encoding="utf-8") + "    time.sleep(0.1)\n"
    result, _ = lab_test(tmp_path, (sys.executable, "-c", slow),
                         scenario="wait until processed\nload 2s\nwait until processed, at most 3s\n")
    assert result.code == USAGE and "Send fewer, with --rate" in result.err, result


def test_a_program_that_stops_on_one_partition_is_restarted_and_not_called_slow(tmp_path):
    pause_once = f"""
            if (polled.partition(), polled.offset()) == (0, 20) and not os.path.exists("{tmp_path}/paused"):
                os.mkdir("{tmp_path}/paused")
                consumer.pause([TopicPartition("orders", 0)])"""
    source = SOUND[1].read_text(encoding="utf-8").replace("orders.append(polled)", "orders.append(polled)" + pause_once)
    result, report = lab_test(tmp_path, (sys.executable, "-c", source), "--rate", 30,
                              scenario="load 5s\nwait until processed, at most 30s\n")
    assert result.code == OK and report["program"]["hangs"] == 1, result
    assert "stopped processing orders-0" in report["steps"][1]["detail"]


def test_inputs_that_are_committed_without_output_are_missing(tmp_path):
    source = FAULTY[1].read_text(encoding="utf-8").replace('"billing"', '"billing", "auto.commit.interval.ms": 200')
    dropping = source.replace("not order.error()", "not order.error() and (order.partition() or order.offset() < 150)")
    result, report = lab_test(tmp_path, (sys.executable, "-c", dropping.replace('"group.id"', EARLIEST)),
                              scenario="wait until processed\nload 6s\nwait until processed\n")
    assert result.code == BROKEN and report["program"]["missing"] > 0, result


def test_a_zombie_that_nothing_fences_doubles_its_transaction(tmp_path):
    result, report = lab_test(tmp_path, (sys.executable, "-c", UNFENCED), scenario=usual_faults("The program freezes"))
    assert result.code == BROKEN, result
    assert "fences it" in faults_with(report, "doubled")["replace the program"]


def test_records_need_a_number(tmp_path):
    (tmp_path / "orders.json").write_text('{"key": "{n}", "value": 1}\n{"key": "same", "value": 2}\n', encoding="utf-8")
    result, _ = lab_test(tmp_path, SOUND, "--records", tmp_path / "orders.json")
    assert result.code == USAGE and "record 2: its key must contain {n}" in result.err, result
