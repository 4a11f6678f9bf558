"""What brokers tell over HTTP."""

import http.client
import json
import re

from tests.harness.ports import http_port

SAMPLE = re.compile(r'(\w+)(?:\{(.*)\})? (\S+)')
LABEL = re.compile(r'(\w+)="((?:[^"\\]|\\.)*)"')


def get(cluster, path, broker=0, **headers):
    """Status and text of the answer."""
    connection = http.client.HTTPConnection("127.0.0.1", http_port(cluster.port + broker), timeout=60)
    try:
        connection.request("GET", path, headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def get_json(cluster, path, broker=0, status=200):
    told = get(cluster, path, broker)
    assert told[0] == status, told
    return json.loads(told[1])


def ready(cluster, broker=0):
    return get(cluster, "/readyz", broker)[0] == 200


class Metrics:
    """One answer of /metrics."""

    def __init__(self, cluster, broker=0):
        status, self.text = get(cluster, "/metrics", broker)
        assert status == 200, self.text
        self.samples = []
        for line in self.text.splitlines():
            if line.startswith("#"):
                continue
            name, labels, value = SAMPLE.fullmatch(line).groups()
            self.samples.append((name, dict(LABEL.findall(labels or "")), float(value)))

    def names(self):
        return {name for name, _, _ in self.samples}

    def __call__(self, name, **labels):
        """The value of the one series with exactly these labels; None if there is none."""
        found = [value for n, l, value in self.samples if n == name and l == labels]
        assert len(found) < 2, (name, labels)
        return found[0] if found else None
