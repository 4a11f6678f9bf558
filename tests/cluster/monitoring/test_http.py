"""Health over HTTP: probes through a broker's life, and what scripts ask of a cluster."""

import http.client
import os
import signal
import socket
import subprocess

from tests.harness.command import ERROR, OK, environment, moldau
from tests.harness.paths import BINARY
from tests.harness.ports import free_port, http_port
from tests.harness.waiting import wait_until
from tests.support.cluster_state import ALL
from tests.support.web import get, get_json, ready


def test_probes_of_a_start(three):
    three.start()
    three("topic", "create", "t", "-p", 3, "-r", 3)
    for broker in ALL:
        wait_until(lambda b=broker: ready(three, b), "its replicas are in sync")
        assert get(three, "/readyz", broker) == (200, "ok\n")
        assert get(three, "/livez?verbose", broker) == (
            200, "event loops: ok\nlog directories: ok\nrecovery: ok\n")
    three.local("stop")
    three.local("start", 0)  # alone it has no majority
    wait_until(lambda: "waiting for a majority" in get_if_there(three, "/readyz"), "it waits for others")
    assert get(three, "/readyz")[0] == 503
    assert get(three, "/livez") == (200, "ok\n")
    assert get(three, "/startedz")[0] == 503
    assert "moldau_broker_state{state=\"starting\"} 1" in get(three, "/metrics")[1]
    three.local("start", 1)
    wait_until(lambda: ready(three), "it serves, and has its replicas back")
    assert get(three, "/startedz") == (200, "ok\n")


def get_if_there(cluster, path):
    """Its text; nothing while nobody listens."""
    try:
        return get(cluster, path)[1]
    except OSError:
        return ""


def test_a_broker_that_stops_is_not_ready(three):
    three.start()
    wait_until(lambda: ready(three), "it is ready")
    for broker in ALL[1:]:
        three.local("pause", broker, "--machine")  # so that nobody takes its leaderships, for which it waits
    os.kill(three.broker()["pid"], signal.SIGTERM)
    wait_until(lambda: "shutting down" in get(three, "/readyz")[1], "it says that it stops")
    assert get(three, "/livez")[0] == 200
    for broker in ALL[1:]:
        three.local("resume", broker)


def test_who_takes_the_place_of_a_process_that_ends(cluster):
    cluster.start()
    pid = cluster.broker()["pid"]
    with open(f"/proc/{pid}/cmdline", encoding="utf-8") as command:
        after = subprocess.Popen(command.read().rstrip("\0").split("\0"), stderr=subprocess.PIPE, text=True)
    try:
        wait_until(lambda: "waiting for it to end" in after.stderr.readline(), "it waits for the first")
        os.kill(pid, signal.SIGTERM)
        wait_until(lambda: "health and metrics are served" in after.stderr.readline(), "it has the port")
        wait_until(lambda: get_if_there(cluster, "/readyz") == "ok\n", "it serves")
    finally:
        after.terminate()
        after.communicate(timeout=60)


def test_whether_a_broker_can_be_taken_down(three):
    three.start()
    three("topic", "create", "t", "-p", 2, "-r", 3)
    three("topic", "create", "alone", "-p", 3, "-r", 1)
    for broker in ALL:
        wait_until(lambda b=broker: ready(three, b), "its replicas are in sync")
    told = get_json(three, "/v1/brokers/1/can-restart")
    assert told["can_restart"] and told["blocked_by"] == [] and told["unreplicated"] == 1
    three.local("kill", 2)
    wait_until(lambda: get(three, "/v1/brokers/1/can-restart")[0] == 409, "it is needed")
    told = get_json(three, "/v1/brokers/1/can-restart", status=409)
    assert [(b["topic"], b["partition"], sorted(b["isr"]), b["min_isr"]) for b in told["blocked_by"]] == [
        ("t", 0, [0, 1], 2), ("t", 1, [0, 1], 2)]
    under = get_json(three, "/v1/partitions?state=under-replicated&topic=t")
    assert [p["partition"] for p in under["partitions"]] == [0, 1] and under["next"] is None
    wait_until(lambda: get(three, "/v1/brokers/1/can-restart", 1)[0] == 409, "broker 1 has heard of it too")
    cluster = get_json(three, "/v1/cluster", broker=1)
    assert [b["state"] for b in cluster["brokers"]] == ["serving", "serving", "fenced"]
    assert cluster["offline"] == 1 and cluster["under_replicated"] >= 2
    for broker in ("7", "x", "-1"):
        assert get(three, f"/v1/brokers/{broker}/can-restart")[0] == 404
    assert get(three, "/v1/partitions?state=fine")[0] == 400


def test_what_else_is_asked(running):
    status, text = get(running, "/")
    assert status == 200 and "/livez" in text and "/metrics" in text
    assert text.startswith("/console  the web console")
    assert get(running, "/nothing")[0] == 404
    connection = http.client.HTTPConnection("127.0.0.1", http_port(running.port), timeout=60)
    for method, expected in (("HEAD", 200), ("GET", 200), ("POST", 405)):
        connection.request(method, "/livez")
        answer = connection.getresponse()
        assert answer.status == expected
        assert answer.read() == {"HEAD": b"", "GET": b"ok\n"}.get(method, b"only GET and HEAD are served\n")
    connection.close()
    assert running.broker()["http"] == f"127.0.0.1:{http_port(running.port)}"


def test_an_address_that_is_taken(tmp_path):
    """Ends the start if it was asked for; the default is only missed."""
    properties = tmp_path / "server.properties"
    properties.write_text(f"listeners=PLAINTEXT://127.0.0.1:{free_port()}\n"
                          f"log.dirs={tmp_path / 'data'}\n", encoding="utf-8")
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        port = taken.getsockname()[1]
        told = moldau("serve", "--config", properties, "--set", f"http.listener=127.0.0.1:{port}")
        assert told.code == ERROR and "http.listener" in told.err and str(port) in told.err
    with socket.socket() as taken:
        taken.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            taken.bind(("", 9644))
            taken.listen()
        except OSError:
            pass  # another program has it, which is as good
        node = subprocess.Popen([BINARY, "serve", "--config", properties], stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, env=environment())
        try:
            assert node.stdout.readline().startswith(b"ready")
        finally:
            node.terminate()
            _, told = node.communicate(timeout=60)
        assert node.returncode == OK and b"health and metrics are not served" in told
