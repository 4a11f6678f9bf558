"""The arm64 tarball, under qemu-user."""

import shlex

from tests.artifacts.dist import assert_glibc_2_34_suffices, assert_licences, unpack
from tests.cluster.docs import pages

NODES = range(3)


def serve(node):
    """`moldau local start` would need the kernel to execute arm64 programs."""
    voters = ",".join(f"{voter}@localhost:{19092 + voter}" for voter in NODES)
    return (f"moldau serve --set node.id={node} --set log.dirs=$PWD/data-{node} --set controller.quorum.voters={voters}"
            f" --set listeners=PLAINTEXT://localhost:{9092 + node},CONTROLLER://localhost:{19092 + node}"
            f" --set http.listener=127.0.0.1:{9644 + node}  # {pages.ENDLESS}")


def test_three_brokers_serve_the_two_programs_of_the_readme(tmp_path, monkeypatch):
    program = unpack("arm64", tmp_path / "my programs")
    assert_licences(program.parents[1])
    assert_glibc_2_34_suffices(program.parents[1])
    # The cross compiler's folder provides glibc.
    emulated = tmp_path / "emulated"
    emulated.write_text(f'#!/bin/sh\nexec qemu-aarch64 -L /usr/aarch64-linux-gnu {shlex.quote(str(program))} "$@"\n')
    emulated.chmod(0o755)
    monkeypatch.setattr(pages, "BINARY", emulated)

    steps = pages.steps_of("README.md")
    # The steps before the Python programs kill a broker of a local cluster, which these nodes are not.
    first = next(i for i, step in enumerate(steps) if "KafkaConsumer" in step.text)
    last = next(i for i, step in enumerate(steps) if step.text.startswith("eventually") and "test message" in step.text)
    pages.run([*pages.given(*map(serve, NODES)), *pages.waiting_for("moldau cluster status"),
               *steps[first:last + 1]], tmp_path)
