"""`config check` rejects the files that `serve` rejects."""

import pathlib

import pytest

from tests.harness.command import ERROR, OK, moldau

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
