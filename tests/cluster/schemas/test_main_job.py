"""The first things that a user of schemas does, on the default ports."""

import pathlib

import pytest

from tests.cluster.docs.pages import Step, cluster, given, run, steps_of
from tests.harness.paths import ROOT
from tests.support.registries import Skip, python_environment


@pytest.fixture
def with_confluent_kafka() -> list[Step]:
    """A python3 that has the client with its serializers."""
    folder = ROOT / "build/clients/confluent_kafka"
    try:
        python_environment(folder, ROOT / "tests/clients/confluent_kafka/requirements.txt")
    except Skip as reason:
        pytest.skip(str(reason))
    return given(f"export PATH={folder}/bin:$PATH")


def test_orders_are_written_and_read_while_the_registrys_node_is_killed(
        with_confluent_kafka: list[Step], tmp_path: pathlib.Path) -> None:
    program = pathlib.Path(__file__).with_name("main_job.py")
    run([*cluster(), *with_confluent_kafka, *given(f"python3 {program}")], tmp_path)


def test_the_page(with_confluent_kafka: list[Step], tmp_path: pathlib.Path) -> None:
    """With one broker, as others may get a topic's new options only after the next command has run."""
    run([*cluster("--brokers 1"), *with_confluent_kafka, *steps_of("docs/schemas.md")], tmp_path)


def test_the_pages_commands_for_other_clusters(tmp_path: pathlib.Path) -> None:
    """On a secured cluster, with an open one as the old registry."""
    steps = [Step(step.place, step.text.replace("old-registry:8081", "localhost:8181"))
             for step in steps_of("docs/schemas.md") if not step.runs]
    run([*cluster("--dir old --brokers 1 --port 9192 --registry-port 8181"),
         *given("""echo '"int"' | moldau schema register orders-value - -b localhost:9192"""),
         *cluster("--secure --brokers 1"), *given("export MOLDAU_COMMAND_CONFIG=.moldau/client.properties"), *steps,
         *given("moldau schema show orders-value --raw | grep int",
                "moldau acl explain shop write --subject orders-value",
                "moldau acl explain billing read --subject orders-value",
                "moldau acl explain billing write --subject orders-value  # exit code 3")], tmp_path)
