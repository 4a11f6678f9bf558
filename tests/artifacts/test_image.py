"""The image's archive, in a podman that has no images. tests/deploy tests the image in depth."""

import contextlib
import re
import sys

import pytest

from tests.artifacts.dist import DIST, VERSION, assert_licences
from tests.artifacts.roots import PROGRAM_FAULTS
from tests.deploy.podman import podman_or_skip
from tests.harness.paths import ROOT
from tests.support.registries import GO_ENVIRONMENT, GO_FLAGS, go_toolchain, install_step

IMAGE = f"moldau:{VERSION}"
# Each example of Testcontainers is continued by a call of this program.
ROUND_TRIP = """#!/usr/bin/python3
import sys, kafka
kafka.KafkaProducer(bootstrap_servers=sys.argv[1]).send("orders", b"hello").get(30)
print(next(kafka.KafkaConsumer("orders", bootstrap_servers=sys.argv[1], auto_offset_reset="earliest")).value.decode())
"""
GO_TEST = """package example

import (
    "os"
    "os/exec"
    "testing"

    "github.com/stretchr/testify/require"
    "github.com/testcontainers/testcontainers-go"
    "github.com/testcontainers/testcontainers-go/modules/kafka"
)

func TestExample(t *testing.T) {
    ctx := t.Context()
    EXAMPLE
    roundTrip := exec.Command(os.Getenv("ROUND_TRIP"), brokers[0])
    roundTrip.Stdout = os.Stdout
    require.NoError(t, roundTrip.Run())
}
"""


@pytest.fixture(scope="module")
def podman(tmp_path_factory):
    with contextlib.closing(podman_or_skip(tmp_path_factory.mktemp("podman"))) as podman:
        podman("load", "--input", DIST / f"moldau-{VERSION}-image-amd64.tar")
        yield podman


def test_it_loads_and_serves(podman, tmp_path):
    podman("run", "--detach", "--pull=never", "--name=moldau", "--hostname=localhost", IMAGE)
    podman("exec", "moldau", "bash", "-c", "moldau wait ready && echo hello | moldau produce greetings")
    assert podman("exec", "moldau", "moldau", "consume", "greetings", "--exit") == "hello\n"
    podman("cp", "moldau:/usr/share", tmp_path)
    podman("rm", "--force", "moldau")
    assert_licences(tmp_path)


def test_the_lab_tests_a_program(podman):
    """The image has no Python, so the program is a pipe."""
    program = ('export MOLDAU_BROKERS=$KAFKA_BOOTSTRAP_SERVERS; moldau consume orders --from beginning -o json | '
               'moldau produce invoices --input json -X client.id=billing')
    assert "exactly once and in order" in podman(
        "run", "--rm", "--pull=never", "--network=none", "--workdir=/tmp", IMAGE, "bash", "-ec", PROGRAM_FAULTS
        + f"moldau lab test --input orders --output invoices --scenario faults.lab -- bash -c '{program}'")


def install_go(example, folder):
    (folder / "example_test.go").write_text(GO_TEST.replace("EXAMPLE", example), encoding="utf-8")
    for command in (["mod", "init", "example"],
                    ["get", "-t", "github.com/testcontainers/testcontainers-go/modules/kafka@v0.40.0", "."],
                    ["test", "-c", "-vet=off", *GO_FLAGS]):
        install_step([go_toolchain() / "go", *command], cwd=folder, environment=GO_ENVIRONMENT)
    return [folder / "example.test"]


def install_python(example, folder):
    install_step([sys.executable, "-m", "venv", folder / "env"])
    install_step([folder / "env/bin/pip", "install", "--quiet", "testcontainers==4.15.0", "packaging"])
    return [folder / "env/bin/python", "-c",
            f"import os, subprocess\n{example}    subprocess.run([os.environ['ROUND_TRIP'], brokers], check=True)"]


def install_node(example, folder):
    """Later versions don't work with Debian 12's podman."""
    install_step(["npm", "install", "--prefix", folder, "--ignore-scripts", "@testcontainers/kafka@10.28.0"])
    (folder / "example.mjs").write_text(example + """
        import { execFileSync } from "node:child_process";
        execFileSync(process.env.ROUND_TRIP, [brokers], { stdio: "inherit" });
        await kafka.stop();""", encoding="utf-8")
    return ["node", folder / "example.mjs"]


@pytest.mark.parametrize(("language", "install"),
                         [("go", install_go), ("python", install_python), ("js", install_node)])
def test_the_examples_of_testcontainers(podman, tmp_path, language, install):
    """tests/deploy/test_drop_in.py has Java."""
    page = (ROOT / "docs/runbooks/containers.md").read_text(encoding="utf-8")
    program = install(re.search(f"```{language}\n(.*?)```", page, re.DOTALL)[1], tmp_path)
    round_trip = tmp_path / "round-trip"
    round_trip.write_text(ROUND_TRIP, encoding="ascii")
    round_trip.chmod(0o755)
    assert "hello" in podman.testcontainers(tmp_path, *program, ROUND_TRIP=str(round_trip)).split()
