"""The image, and three containers of it as compose.yaml has them, under a client that goes on meanwhile."""

import contextlib
import json
import signal
import urllib.error
import urllib.request

import pytest

from tests.deploy.manifests import DEPLOY, python_program
from tests.deploy.podman import podman_or_skip
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import wait_until
from tests.support.builtin_scenarios import READY, REFUSED, short

MOST_IMAGE_BYTES = 120 << 20
COMPOSE = DEPLOY / "docker/compose.yaml"
FAILOVER = DEPLOY / "docker/compose.failover.yaml"
REGISTRY = DEPLOY / "docker/compose.registry.yaml"
BOOTSTRAP = "localhost:9092,localhost:9093,localhost:9094"


@pytest.fixture(scope="module")
def podman(tmp_path_factory):
    podman = podman_or_skip(tmp_path_factory.mktemp("podman"))
    try:
        podman.inside(ROOT / "dev", "image", "--program", BINARY)
        yield podman
    finally:
        podman.close()


@pytest.fixture(scope="module")
def compose(podman):
    """Three containers that are a healthy cluster."""
    program = python_program("podman-compose")

    def run(*arguments, files=(COMPOSE, REGISTRY)):
        return podman.inside(program, *(f"--file={path}" for path in files), *arguments)

    run("up", "-d")
    wait_until_healthy(podman)
    return run


def moldau(podman, *arguments, **how):
    """The command line on this machine, outside of the containers."""
    return podman.inside(BINARY, *arguments, "-b", BOOTSTRAP, **how)


def wait_until_healthy(podman):
    moldau(podman, "wait", "isr", "--timeout", "100s")


@contextlib.contextmanager
def steady_client(podman, topic):
    """Produces and consumes all along; every message must be acknowledged, and read once."""
    client = podman.client(BINARY, "lab", "steady", topic, "-b", BOOTSTRAP)
    assert "acknowledged" in client.stdout.readline()
    try:
        yield
    finally:
        client.send_signal(signal.SIGTERM)
        told, _ = client.communicate(timeout=60)
    assert client.returncode == 0, told


def test_the_image_is_small_and_has_no_package_manager(podman):
    told, = json.loads(podman("image", "inspect", "moldau"))
    assert told["Size"] < MOST_IMAGE_BYTES
    assert told["Config"]["User"] == "10001:10001"
    assert "moldau" in podman("run", "--rm", "--read-only", "moldau", "--version")
    podman("run", "--rm", "--entrypoint", "/usr/bin/dpkg", "moldau", code=127)


def test_signals_reach_the_broker(podman):
    podman("run", "-d", "--name", "alone", "--hostname", "localhost", "--read-only",
           "-v", "alone:/var/lib/moldau", "moldau")
    wait_until(lambda: "ready: node 0" in podman("logs", "alone"), "it serves")
    podman("stop", "--time", 60, "alone")
    state, = json.loads(podman("inspect", "alone"))
    assert state["State"]["ExitCode"] == 0
    podman("rm", "-v", "alone")


def fault_api(command=None):
    """The response of the test cluster's API, or None while it does not listen."""
    try:
        with urllib.request.urlopen("http://localhost:9091", command and command.encode(), timeout=60) as response:
            return response.read()
    except urllib.error.HTTPError as error:
        pytest.fail(f"{command}: {error.read()}")
    except OSError:
        return None


def test_one_container_is_a_test_cluster(podman):
    """It precedes the tests of compose.yaml, which publishes the same ports."""
    podman("run", "-d", "--name=cluster", "-p", "127.0.0.1:9091-9094:9091-9094", "moldau", "test-cluster")
    try:
        wait_until(lambda: podman.call(fault_api), "the API listens")
        podman.inside("sh", "-c", f'echo hello | "$0" produce orders -b {BOOTSTRAP}', BINARY)
        for command in ("lose-power 0", "start 0", "wait isr", "kill 1"):
            assert podman.call(fault_api, command) is not None
        assert [broker["state"] for broker in json.loads(podman.call(fault_api))] == ["running", "stopped", "running"]
        assert moldau(podman, "consume", "orders", "--exit") == "hello\n"
        assert podman.call(fault_api, "start 1") is not None
        podman("stop", "--time", 60, "cluster")
        assert podman("inspect", "--format={{.State.ExitCode}}", "cluster") == "0\n"
    finally:
        podman("rm", "-f", "--time=0", "cluster")


def test_clients_of_this_machine_reach_all_three(podman, compose):
    brokers = json.loads(moldau(podman, "broker", "list", "-o", "json"))
    assert [broker["broker"] for broker in brokers] == [0, 1, 2]
    for port in (9092, 9093, 9094):
        podman.inside(BINARY, "topic", "create", f"by-{port}", "-p", 3, "-b", f"localhost:{port}")
    assert "3/3 brokers" in moldau(podman, "cluster", "status")


def registry_call(port, path, body=None):
    request = urllib.request.Request(f"http://localhost:{port}{path}", body and json.dumps(body).encode(),
                                     {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=60) as response:
        return json.load(response)


def test_all_three_serve_one_schema_registry(podman, compose):
    registered = podman.call(registry_call, 8081, "/subjects/orders-value/versions", {"schema": '"string"'})
    for port in (8182, 8183):
        assert podman.call(registry_call, port, f"/schemas/ids/{registered['id']}")["schema"] == '"string"'


def test_health_checks_are_as_compose_says(podman, compose):
    for broker in range(3):
        podman("healthcheck", "run", container(broker))


def container(broker):
    return f"moldau_moldau-{broker}_1"


def test_a_killed_container_is_hardly_noticed(podman, compose):
    with steady_client(podman, "killed"):
        podman("kill", "--signal", "KILL", container(1))
        wait_until(lambda: "2/3 brokers" in moldau(podman, "cluster", "status", code=1),
                   "it is out of service")
        podman("start", container(1))
        wait_until_healthy(podman)


@pytest.mark.parametrize("path", READY, ids=lambda path: path.stem)
def test_the_lab_breaks_containers(podman, compose, tmp_path, path):
    """As the ready scenarios have it, or says before it begins why that can't be."""
    scenario = tmp_path / path.name
    scenario.write_text(short(path), encoding="utf-8")
    refusal = REFUSED.get(path.stem)
    told = podman.inside("/bin/sh", "-c", 'exec "$@" 2>&1', "sh", BINARY, "lab", "run", "--on", "podman",
                         "--scenario", scenario, "--report", tmp_path, code=2 if refusal else 0)
    print(told)
    assert (refusal or "Nothing was lost") in told


def test_a_container_comes_back_with_an_empty_volume(podman, compose):
    with steady_client(podman, "emptied"):
        podman("rm", "-f", container(2))
        podman("volume", "rm", "moldau_data-2")
        compose("up", "-d")
        wait_until_healthy(podman)
        wait_until(lambda: sorted(
            member["role"] for member in json.loads(
                moldau(podman, "controller", "status", "-o", "json"))["members"]
        ) == ["leader", "voter", "voter"], "all vote again")


def test_the_client_of_the_failover_example_goes_on(podman, compose):
    compose("up", "-d", files=(COMPOSE, REGISTRY, FAILOVER))
    wait_until(lambda: "acknowledged" in podman("logs", "moldau_client_1"), "it produces")
    podman("kill", container(0))
    podman("start", container(0))
    wait_until_healthy(podman)
    podman("stop", "--time", 60, "moldau_client_1")
    state, = json.loads(podman("inspect", "moldau_client_1"))
    assert state["State"]["ExitCode"] == 0, podman("logs", "moldau_client_1")
