"""`moldau lab test` with the Java programs of examples/failover."""

import subprocess

import pytest

from tests.harness.command import OK
from tests.programs import java
from tests.support.lab_program import BROKEN, EXAMPLES, REGISTRY_FAULT, WITH_SCHEMA, faults_with, lab_test, usual_faults
from tests.support.registries import Skip


@pytest.fixture(scope="module")
def command(tmp_path_factory):
    try:
        java.install()
    except Skip as reason:
        pytest.skip(str(reason))
    classes = tmp_path_factory.mktemp("classes")
    path = f"{classes}:{java.BUILD}/lib/*"
    subprocess.run(["javac", "-cp", path, "-d", classes, *EXAMPLES.glob("*.java")], check=True)
    # Kafka Streams keeps its state below the temporary directory.
    return ["java", *java.JVM, f"-Djava.io.tmpdir={classes}", "-cp", path]


@pytest.mark.parametrize("main", ["Billing", "StreamsBilling"])
def test_a_sound_program_passes_all_faults(tmp_path, command, main):
    result, _ = lab_test(tmp_path, [*command, main], "--rate", 30)  # the JVM shares two cores with other tests
    assert result.code == OK, result


def test_flush_does_not_report_a_failed_send(tmp_path, command):
    result, report = lab_test(tmp_path, [*command, "FaultyBilling"], scenario=usual_faults("Some records fail"))
    assert result.code == BROKEN, result
    refusal = "aim fail TOPIC_AUTHORIZATION_FAILED before Produce topic=invoices times=3"
    assert "ignores delivery errors" in faults_with(report, "missing")[refusal]


@pytest.mark.parametrize("mistakes", [[], ["--skip-bad-orders"]], ids=["sound", "faulty"])
def test_a_failing_registry_makes_no_order_bad(tmp_path, command, mistakes):
    result, report = lab_test(tmp_path, [*command, "SchemaBilling", *mistakes], *WITH_SCHEMA,
                              scenario=usual_faults("The schema registry").replace("10s", "2s"))
    assert result.code == (BROKEN if mistakes else OK), result
    assert (REGISTRY_FAULT in faults_with(report, "missing")) == bool(mistakes)
