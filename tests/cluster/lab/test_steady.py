"""`moldau lab steady`: a client that tells of what goes wrong."""

import re
import signal
import subprocess

from tests.harness.command import ERROR, TIMEOUT, environment, moldau
from tests.harness.paths import BINARY


def test_all_is_acknowledged_and_read(running):
    told = running("lab", "steady", "evenly", "--rate", 200, "--seconds", 1, "-o", "json").json
    assert 100 < told["sent"] <= 201
    assert told["acknowledged"] == told["read"] == told["sent"]
    assert told["refused"] == told["doubled"] == 0
    assert "messages sent" in running("lab", "steady", "evenly", "--seconds", 0.2).out


def test_what_is_not_acknowledged_is_told(cluster):
    cluster.start()
    client = subprocess.Popen([BINARY, "lab", "steady", "broken", "-b", cluster.address(), "--timeout", "2"],
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, env=environment())
    assert "acknowledged" in client.stdout.readline()
    cluster.local("kill", 0)
    assert "was not acknowledged" in client.stderr.readline()
    client.send_signal(signal.SIGTERM)
    _, told = client.communicate(timeout=60)
    assert client.returncode == ERROR
    # What the broker acknowledged last went with it before it was read.
    assert re.search(r"[1-9]\d* messages? not acknowledged, \d+ acknowledged but not read, 0 read twice", told)


def test_without_a_broker_it_gives_up(tmp_path):
    answer = moldau("lab", "steady", "nowhere", "-b", "localhost:1", "--timeout", 1)
    assert answer.code == TIMEOUT and "not even the first message" in answer.err
