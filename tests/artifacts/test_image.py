"""The image's archive, in a podman that has no images. tests/deploy tests the image in depth."""

import contextlib

from tests.artifacts.dist import DIST, VERSION, assert_licences
from tests.deploy.podman import podman_or_skip


def test_it_loads_and_serves(tmp_path):
    with contextlib.closing(podman_or_skip(tmp_path)) as podman:
        podman("load", "--input", DIST / f"moldau-{VERSION}-image-amd64.tar")
        podman("run", "--detach", "--pull=never", "--name=moldau", "--hostname=localhost", f"moldau:{VERSION}")
        podman("exec", "moldau", "bash", "-c", "moldau wait ready && echo hello | moldau produce greetings")
        assert podman("exec", "moldau", "moldau", "consume", "greetings", "--exit") == "hello\n"
        podman("cp", "moldau:/usr/share", tmp_path)
        podman("rm", "--force", "moldau")
    assert_licences(tmp_path)
