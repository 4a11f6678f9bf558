"""A node that can't start threads exits with a message that names the limit."""

from tests.harness.command import ERROR, moldau
from tests.harness.ports import free_port


def test_a_start_without_address_space_for_a_thread(tmp_path):
    port = free_port(3)
    properties = tmp_path / "server.properties"
    properties.write_text(
        f"node.id=0\nlog.dirs={tmp_path / 'data'}\nhttp.listener=127.0.0.1:{port + 2}\n"
        f"listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{port + 1}\n"
        f"controller.quorum.voters=0@127.0.0.1:{port + 1}\n", encoding="utf-8")
    # Each thread reserves a stack, which is larger than the address space.
    limits = ["--as=2000000000", "--stack=4000000000"]
    result = moldau("serve", "--config", properties, under=["prlimit", *limits])
    assert result.code == ERROR, result
    assert "error: can't start a thread" in result.err and "ulimit -v" in result.err, result
