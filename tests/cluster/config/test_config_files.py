"""`config check` rejects the files that `serve` rejects."""

import pathlib

import pytest

from tests.harness.command import ERROR, OK, moldau
from tests.support.skips import require_namespaces

TLS = ["listeners=SSL://127.0.0.1:0"]
SASL = ["listeners=SASL_PLAINTEXT://127.0.0.1:0"]
BROKEN = {
    "none.p12": [*TLS, "ssl.keystore.location={dir}/none.p12"],
    "no private key": [*TLS, "ssl.keystore.location={dir}/ca.pem"],
    "TLS_NO_WITH_SUCH": [*TLS, "ssl.keystore.location={dir}/node.pem", "ssl.cipher.suites=TLS_NO_WITH_SUCH"],
    "no-users": [*SASL, "initial.users.file={dir}/no-users"],
    "no-keys": [*SASL, "sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.jwks.endpoint.url=file:{dir}/no-keys"],
    "belongs to node 5": [*SASL, "log.dirs={dir}/other"],
}


@pytest.mark.parametrize("cause", BROKEN)
def test_check_fails_where_serve_does(cause: str, tmp_path: pathlib.Path) -> None:
    assert moldau("certificate", "make", "node", "--host", "localhost", "--dir", tmp_path).code == OK
    (tmp_path / "other").mkdir()
    (tmp_path / "other/meta.properties").write_text("cluster.id=a\nnode.id=5\n", encoding="ascii")
    settings = [f"--set={line.format(dir=tmp_path)}"
                for line in ["log.dirs={dir}/new", "http.listener=", *BROKEN[cause]]]
    checked = moldau("config", "check", *settings, "-o", "json")
    problem, = checked.json["problems"]
    assert checked.code == ERROR and cause in problem["problem"]
    assert not (tmp_path / "new").exists()
    served = moldau("serve", *settings)
    assert served.code != OK and problem["problem"] in served.err


@pytest.mark.parametrize(("hosts", "code"), [
    ("kafka1 kafka2 kafka3", ERROR),
    ("kafka1.example kafka2.example kafka3.example", ERROR),
    ("192.0.2.1 192.0.2.2 192.0.2.3", ERROR),
    ("kafka0 kafka1 kafka2", OK),
    ("kafka1 192.0.2.1 localhost", OK),
    ("a b c", OK),
])
def test_check_rejects_node_1_on_the_machine_of_voter_0(hosts: str, code: int, tmp_path: pathlib.Path) -> None:
    require_namespaces()
    machine = ["unshare", "--map-root-user", "--net", "--uts", "sh", "-c",
               'hostname kafka1 && ip address add 192.0.2.1/32 dev lo && exec "$@"', "sh"]
    voters = ",".join(f"{node}@{host}:19092" for node, host in enumerate(hosts.split()))
    checked = moldau("config", "check", "--set=node.id={ordinal}", f"--set=controller.quorum.voters={voters}",
                     f"--set=log.dirs={tmp_path}", under=machine)
    assert checked.code == code, checked
    assert ("node 0 on this machine" in checked.err) == (code == ERROR)
