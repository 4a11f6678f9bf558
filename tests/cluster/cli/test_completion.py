"""Tab completion in real shells."""

import contextlib
import os
import pathlib
import pty
import select
import socket
import subprocess

import pytest

from tests.harness.command import OK, environment, moldau
from tests.harness.paths import BINARY
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until

SETTINGS = ["group.initial.rebalance.delay.ms=0"]
ODD_GROUP = "odd $(touch ran) a:b"
# For each shell, the command that starts it and the one that loads the completion script.
SHELLS = {
    "bash": ("bash --norc --noprofile", "source <(moldau completion bash)"),
    "zsh": ("zsh -f", "autoload -U compinit; compinit -u -D; source <(moldau completion zsh)"),
    "fish": ("fish --private", "moldau completion fish | source"),
}


@pytest.fixture(scope="module")
def filled(broker):
    broker("topic", "create", "orders", "invoices")
    broker.produce("orders", ["one"])
    for group in ("billing", ODD_GROUP, "odd\x1b[2J"):
        broker("consume", "orders", "-e", "--group", group)
    return broker


@contextlib.contextmanager
def terminal(shell, folder):
    """Yields a function that types a line and returns the arguments that `moldau` receives."""
    recorder = folder / "bin/moldau"
    recorder.parent.mkdir()
    program = pathlib.Path(BINARY).resolve()
    recorder.write_text(f'#!/bin/sh\ncase $1 in __complete | completion) exec "{program}" "$@";; esac\n'
                        'printf "%s\\n" "$@" >typed.new && mv typed.new typed\n', encoding="utf-8")
    recorder.chmod(0o755)
    (folder / "fish/generated_completions").mkdir(parents=True)  # otherwise fish reads all manual pages
    variables = {**environment(), "PATH": f"{recorder.parent}:{os.environ['PATH']}", "HOME": str(folder),
                 "XDG_CONFIG_HOME": str(folder), "XDG_DATA_HOME": str(folder), "TERM": "xterm"}
    primary, secondary = pty.openpty()
    start, load = SHELLS[shell]
    screen = bytearray()

    def is_shown(text):
        while select.select([primary], [], [], 0)[0]:
            screen.extend(os.read(primary, 65536))
        return text in screen

    def enter(keys):
        # Keys that arrive before the line editor controls the terminal would not be completed.
        wait_until(lambda: is_shown(b"\x1b[?2004h"), "the prompt")
        screen.clear()
        os.write(primary, f"{keys}\r".encode())
        wait_until(lambda: is_shown(b"\x1b[?2004l"), "the line is accepted")
        del screen[:screen.index(b"\x1b[?2004l")]

    def arguments_of(keys):
        typed = folder / "typed"
        typed.unlink(missing_ok=True)
        enter(f"moldau {keys}")
        wait_until(lambda: is_shown(b"") and typed.exists(), f"{keys!r} is run")
        return typed.read_text(encoding="utf-8").splitlines()

    with subprocess.Popen(["setsid", "--ctty", *start.split()], stdin=secondary, stdout=secondary, stderr=secondary,
                          cwd=folder, env=variables) as process:
        try:
            enter(load)
            yield arguments_of
        finally:
            process.kill()
            os.close(primary)
            os.close(secondary)


@pytest.mark.parametrize("shell", SHELLS)
def test_tab_completes(shell, filled, tmp_path):
    assert moldau("profile", "create", "staging", "-b", filled.address(),
                  env={"XDG_CONFIG_HOME": str(tmp_path)}).code == OK
    (tmp_path / "server.properties").touch()
    cluster = f"-b {filled.address()} --timeout {TIMEOUT_SECONDS}"
    with terminal(shell, tmp_path) as arguments_of:
        assert arguments_of("top\tdesc\t--out\tj\t") == ["topic", "describe", "--output", "json"]
        assert arguments_of("topic list --output=j\t")[-1] == "--output=json"
        assert arguments_of("topic alter a -c cleanup.p\tcompact")[-1] == "cleanup.policy=compact"
        assert arguments_of("serve --config serv\t")[-1] == "server.properties"
        assert arguments_of("serve --config=serv\t")[-1] == "--config=server.properties"
        assert arguments_of("lab run netw\t")[-1] == "network-cut"
        assert arguments_of(f"topic describe {cluster} ord\tinv\t")[-2:] == ["orders", "invoices"]
        assert arguments_of(f"group seek --timeout {TIMEOUT_SECONDS} --profile st\tbil\tord\t--to beg\t")[-5:] == [
            "staging", "billing", "orders", "--to", "beginning"]
        assert arguments_of(f"group describe {cluster} od\t")[-1] == ODD_GROUP
    assert not (tmp_path / "ran").exists()


def test_a_silent_cluster_offers_nothing():
    with socket.create_server(("127.0.0.1", 0)) as silent:
        result = moldau("__complete", "consume", "-b", f"127.0.0.1:{silent.getsockname()[1]}", "")
    assert result.code == OK and result.out in ("words\n", "") and not result.err
