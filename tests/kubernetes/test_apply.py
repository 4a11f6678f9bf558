"""The Job of docs/apply.md."""

import pathlib

from tests.kubernetes.deployed import DEPLOY, deploy, kubectl, moldau, output, overlay, removed_in_the_end
from tests.kubernetes.test_secure import CLIENT, PASSWORD, issue_certificates, put_secret

OPEN = """
topics: [{name: orders, partitions: %d}]
schemas: [{subject: orders-value, schema: '"int"'}]
"""
SECURED = OPEN + """
users: [{name: billing}]
acls: [{principal: billing, topic: orders, operations: read}]
"""


def test_the_chart_applies_files_to_a_secured_cluster(tmp_path: pathlib.Path) -> None:
    def write(name: str, text: str) -> pathlib.Path:
        (tmp_path / name).write_text(text, encoding="utf-8")
        return tmp_path / name

    def upgrade(partitions: int, code: int = 0) -> str:
        output("helm", "upgrade", "--install", "moldau", DEPLOY / "helm/moldau", "-n", "moldau",
               "--set=tls.secret=moldau-tls,schemaRegistry=true",
               rf"--set-file=apply.files.shop\.yaml={write('shop.yaml', SECURED % partitions)}", code=code)
        return str(kubectl("logs", "job/moldau-apply"))

    with removed_in_the_end():
        kubectl("create", "namespace", "moldau")
        kubectl("label", "namespace", "moldau", "pod-security.kubernetes.io/enforce=restricted")
        issue_certificates(tmp_path)
        client = CLIENT.format(authority="/etc/moldau/tls/ca.crt", user="admin", password=PASSWORD)
        put_secret(tmp_path, "moldau-users", initial_users=write("users", f"admin={PASSWORD}\n"),
                   client_properties=write("client", client))
        put_secret(tmp_path, "moldau-passwords", billing=write("billing", "of billing\n"))
        assert "applied 4 changes" in upgrade(2)
        assert "orders" in kubectl("exec", "moldau-0", "--", "bash", "-c",
                                   "MOLDAU_SASL_USERNAME=billing MOLDAU_SASL_PASSWORD='of billing' moldau topic list")
        assert "no changes" in upgrade(2)
        assert "shop.yaml:2: topic orders has 2 partitions" in upgrade(1, code=1)


def test_the_component_applies_changed_files_behind_one_address(tmp_path: pathlib.Path) -> None:
    with removed_in_the_end():
        for partitions in (2, 3):
            (tmp_path / "shop.yaml").write_text(OPEN % partitions, encoding="utf-8")
            deploy(overlay(tmp_path, resources=["overlays/dev-single"],
                           components=["components/schema-registry", "components/apply"],
                           configMapGenerator=[{"name": "moldau-apply", "files": ["shop.yaml"]}]))
            kubectl("wait", "--for=condition=Complete", "job", "--all", "--timeout=100s")
            assert f"partitions: {partitions}" in moldau("export", "topics")
