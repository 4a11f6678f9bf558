"""A secured cluster leaks no secret, and `moldau config check` lists whatever is still open."""

import contextlib
import pathlib
import stat
import subprocess
from collections.abc import Iterator

import pytest

from tests.harness.command import OK, USAGE, environment, moldau
from tests.harness.local import Cluster
from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until

SECRET = " hunter2 \\ #=:\n "


@pytest.fixture(scope="module")
def secured(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with contextlib.closing(Cluster(tmp_path_factory.mktemp("closed") / "cluster", secure=True)) as cluster:
        cluster.start("--set", f"delegation.token.secret.key={SECRET}")
        yield cluster


def arguments_of(pid: int) -> bytes:
    return pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()


def world_readable(folder: pathlib.Path) -> list[pathlib.Path]:
    return [path for path in (folder, *folder.rglob("*")) if path.stat().st_mode & stat.S_IRWXO]


def test_a_secret_that_is_set_reaches_only_its_owner(secured: Cluster) -> None:
    assert b"hunter2" not in arguments_of(secured.broker()["pid"])
    holders = [path for path in secured.folder.glob("broker-0/*") if path.is_file() and b"hunter2" in path.read_bytes()]
    assert {path.name: stat.S_IMODE(path.stat().st_mode) for path in holders} == {
        "launch.json": 0o600, "set.properties": 0o600}


def test_a_cluster_in_the_foreground_hides_its_secrets(cluster: Cluster) -> None:
    command = [BINARY, "local", "start", "--brokers=1", f"--port={cluster.port}", f"--dir={cluster.folder}",
               "--timeout=120", "--set", "ssl.key.password=hunter2", "--set=ssl.keystore.password=hunter2"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=environment()) as foreground:
        try:
            assert foreground.stdout and "ready\n" in foreground.stdout
            assert b"hunter2" not in arguments_of(foreground.pid)
        finally:
            foreground.terminate()


def test_a_malformed_setting_is_refused_without_its_value(cluster: Cluster) -> None:
    refused = cluster.local("start", "--detach", "--port", cluster.port, "--set=ssl.key.password:hunter2", code=USAGE)
    assert "KEY=VALUE" in refused.err and "hunter2" not in refused.err


def test_scram_verifiers_are_not_world_readable(secured: Cluster) -> None:
    store = secured.folder / "broker-0/data/store"
    assert world_readable(store) == []
    secured.local("kill", 0)
    for path in (store, *store.iterdir()):  # as older releases left them
        path.chmod(0o755 if path.is_dir() else 0o644)
    secured.local("start", 0, "--timeout", 120)
    assert world_readable(store) == []
    wait_until(lambda: "admin" in secured.run("user", "list").out, "the user is still there")


@pytest.fixture(scope="module")
def closed(tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    """Options that leave nothing open."""
    folder = tmp_path_factory.mktemp("keys")
    assert moldau("certificate", "make", "node", "--dir", folder, "--host", "localhost").code == OK
    return {"listeners": "CLIENTS://localhost:9092,CONTROLLER://localhost:19092", "log.dirs": f"{folder}/data",
            "listener.security.protocol.map": "CLIENTS:SASL_SSL,CONTROLLER:SSL",
            "ssl.keystore.location": f"{folder}/node.pem", "ssl.truststore.location": f"{folder}/ca.pem",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:CN=node", "http.listener": "https://:9644", "http.metrics.open": "false"}


def still_open(options: dict[str, str]) -> list[str]:
    arguments = ["config", "check", *(f"--set={key}={value}" for key, value in options.items())]
    text, checked = moldau(*arguments), moldau(*arguments, "-o", "json")
    assert text.code == checked.code == OK, text
    found = checked.json["open"]
    assert text.out.partition("Still open:\n")[2].splitlines() == [
        f"  {finding['subject']}: {finding['risk']}; {finding['remedy']}" for finding in found]
    return [f"{finding['kind']} {finding['subject']}" for finding in found]


def protocols(clients: str, controller: str = "SSL") -> dict[str, str]:
    return {"listener.security.protocol.map": f"CLIENTS:{clients},CONTROLLER:{controller}"}


@pytest.mark.parametrize(("changes", "expected"), [
    ({}, []),
    ({"http.listener": ""}, []),
    ({"http.listener": ":9644"}, ["no-tls HTTP"]),
    ({"http.metrics.open": "true"}, ["open-metrics HTTP"]),
    ({"http.metrics.open": "true", "listener.name.http.ssl.client.auth": "required"}, []),
    ({"authorizer.class.name": ""}, ["no-authorizer authorizer.class.name", "no-login HTTP"]),
    ({"super.users": "User:CN=node;User:ANONYMOUS"}, ["anonymous-super-user super.users"]),
    ({"allow.everyone.if.no.acl.found": "true"}, ["allow-without-acl allow.everyone.if.no.acl.found"]),
    (protocols("PLAINTEXT"), ["no-tls CLIENTS", "no-login CLIENTS"]),
    (protocols("SASL_PLAINTEXT"), ["no-tls CLIENTS"]),
    (protocols("SSL") | {"ssl.client.auth": "requested"}, ["no-login CLIENTS"]),
    (protocols("SSL") | {"listener.name.clients.ssl.client.auth": "required"}, []),
    (protocols("SASL_SSL", "PLAINTEXT"), ["open-controller CONTROLLER"]),
    ({"controller.listener.ssl.migration.enable": "true"}, ["open-controller CONTROLLER"]),
    ({"ssl.endpoint.identification.algorithm": ""}, ["no-host-check CONTROLLER"]),
    ({"sasl.oauthbearer.jwks.endpoint.url": "http://localhost:1/keys"}, ["issuer-without-tls CLIENTS"]),
], ids=str)
def test_check_names_what_is_still_open(closed: dict[str, str], changes: dict[str, str], expected: list[str]) -> None:
    assert still_open(closed | changes) == expected


def test_check_names_a_world_readable_secret(closed: dict[str, str], tmp_path: pathlib.Path) -> None:
    users = tmp_path / "users"
    users.write_text("admin=a secret\n", encoding="ascii")
    for mode, expected in ((0o644, ["readable-secret initial.users.file"]), (0o640, [])):
        users.chmod(mode)
        assert still_open(closed | {"initial.users.file": str(users)}) == expected
