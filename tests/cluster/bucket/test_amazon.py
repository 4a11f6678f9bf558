"""Amazon's set-ups, against a mock of S3 and of the agents that serve a role's credentials, on loopback."""

import http.server
import json
import threading

import pytest

from tests.cluster.bucket import tiered
from tests.harness.command import OK, moldau
from tests.harness.nodes import Moldau, healthy
from tests.harness.paths import BINARY
from tests.harness.ports import free_port
from tests.support import s3_mock

ROLE = json.dumps({"AccessKeyId": "role-key", "SecretAccessKey": "secret", "Token": "session",
                   "Expiration": "2000-01-01T00:00:00Z"}).encode()
ROLES = "/latest/meta-data/iam/security-credentials/"


class Amazon(s3_mock.Handler):
    """Refuses what a bucket's policy and the agents would."""

    def agent_response(self):
        has_token = self.headers["X-aws-ec2-metadata-token"] == "imds-token"
        responses = {("PUT", "/latest/api/token", False): b"imds-token", ("GET", ROLES, True): b"broker\n",
                     ("GET", ROLES + "broker", True): ROLE}
        if self.path == "/pod" and self.headers["Authorization"] == "pod-token":
            return ROLE
        return responses.get((self.command, self.path, has_token))

    def is_allowed(self):
        is_encrypted = (self.headers["x-amz-server-side-encryption"] == "aws:kms" and
                        self.headers["x-amz-server-side-encryption-aws-kms-key-id"] == "alias/logs")
        return ("Credential=role-key/" in self.headers.get("Authorization", "") and
                self.headers["x-amz-security-token"] == "session" and (is_encrypted or self.command != "PUT"))

    def parse_request(self):
        if not super().parse_request():
            return False
        if (body := self.agent_response()) is not None:
            self.respond(200, body)
        elif self.is_allowed() and self.headers["Host"].startswith("bench.localhost:"):
            self.path = "/bench" + self.path
            return True
        else:
            self.close_connection = True
            self.respond(403, b"<Error><Code>AccessDenied</Code></Error>")
        return False


@pytest.mark.parametrize("source", ["container", "instance"])
def test_a_backup_with_a_role_a_kms_key_and_the_bucket_in_the_host(source, tmp_path):
    s3_mock.OBJECTS.clear()
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Amazon)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    agent = f"http://127.0.0.1:{server.server_port}"
    (tmp_path / "token").write_text("pod-token\n")
    env = {"AWS_EC2_METADATA_SERVICE_ENDPOINT": agent, "AWS_CONTAINER_CREDENTIALS_FULL_URI": agent + "/pod",
           "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": str(tmp_path / "token")}
    with Moldau(BINARY, tmp_path / "node", free_port(2), ids=[0], env=env) as node:
        node.make(f"bucket.url=s3://bench/p\nbucket.endpoint=http://localhost:{server.server_port}\n"
                  f"bucket.addressing=virtual-host\nbucket.credentials={source}\nbucket.sse=aws:kms\n"
                  f"bucket.sse.kms.key.id=alias/logs\n{tiered.key_setting(tmp_path / 'key', 'a')}\n")
        node.start()
        healthy(node)
        result = moldau("backup", "create", "-b", node.addresses())
        assert result.code == OK, result
    server.shutdown()
    assert "p/backups/manifests/0000000001.aes" in s3_mock.OBJECTS
