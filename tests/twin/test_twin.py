"""The short form of ./dev twin, and the rules by which it counts and judges."""

import json
import subprocess
import sys

import pytest

from tests.harness.paths import ROOT
from tests.harness.ports import free_port
from tests.support.registries import Skip
from tests.twin import recording
from tests.twin.applications import History, Times
from tests.twin.cells import AFFECTED, COUNTS, HEALTHY, STATES, UNKNOWN, Cell, Seen, judge, parse_exemptions
from tests.twin.events import EVENTS, SHORT_EVENTS, cells_of
from tests.twin.libraries import LIBRARIES

QUIET = Seen("running", pause=0.5)
TABLE = """<!-- twin -->
| Event | Client | Traffic | Role | Worse in | Cause |
|---|---|---|---|---|---|
{}
<!-- /twin -->"""


def all_cells(events):
    return {cell for name, event in events.items() for cell in cells_of(name, event, LIBRARIES)}


@pytest.fixture(scope="module")
def clients():
    try:
        for library in LIBRARIES.values():
            library.install()
    except Skip as reason:
        pytest.skip(str(reason))


@pytest.mark.parametrize("event", SHORT_EVENTS)
def test_no_application_fares_worse_than_on_kafka(clients, tmp_path, event):
    process = subprocess.run([sys.executable, "-m", "tests.twin.twin", "--short", "--event", event, "--output", "json",
                              "--port", str(free_port(4)), "--keep", tmp_path / "twin"],
                             cwd=ROOT, capture_output=True, text=True, check=False, timeout=900)
    assert process.stdout, process.stderr
    cells = json.loads(process.stdout)
    assert [cell for cell in cells if cell["outcome"] not in ("ok", "varies", "named")] == [], process.stderr
    assert len(cells) == len(all_cells({event: SHORT_EVENTS[event]}))
    assert process.returncode == 0


def test_kafka_is_recorded_for_every_cell():
    assert recording.read().keys() == all_cells(EVENTS)


def test_a_recording_reads_back():
    results = {Cell("frozen", "java", HEALTHY, "acks=0"): [QUIET],
               Cell("killed", "sarama", AFFECTED, "group"): [Seen("hung", 1, 2, 3, 4, 15.2, "the first error"), QUIET]}
    assert recording.parse(recording.render(results, "4.4.0")) == results


def test_a_recording_keeps_the_last_three_different_outcomes():
    cell, outcomes = Cell("killed", "java", AFFECTED, "group"), {}
    for seen in [*(Seen("running", pause=pause) for pause in (1, 2, 3, 4, 3.2)), Seen()]:
        outcomes = recording.merged(outcomes, {cell: seen})
    assert [seen.pause for seen in outcomes[cell]] == [3.2, 4, 2]


def test_one_earlier_run_on_kafka_must_be_as_bad_in_every_measure():
    def outcome(*earlier):
        return judge(Cell("killed", "java", HEALTHY, "group"), Seen("running", errors=1, rebalances=1), QUIET, [],
                     earlier=earlier).outcome
    assert outcome(Seen("running", errors=1), Seen("running", rebalances=1)) == "worse"
    assert outcome(QUIET, Seen("running", errors=1, rebalances=1)) == "varies"


@pytest.mark.parametrize("traffic, role, moldau, kafka, worse_in", [
    (HEALTHY, "acks=0", Seen("running", lost=1), QUIET, ["lost"]),
    (HEALTHY, "retries=0", Seen("running", errors=1), QUIET, ["errors"]),
    (AFFECTED, "retries=0", Seen("running", errors=2), QUIET, []),
    (AFFECTED, "retries=0", Seen("running", errors=3), QUIET, ["errors"]),
    (AFFECTED, "acks=0", Seen("running", lost=27), Seen("running", lost=20), []),
    (AFFECTED, "acks=0", Seen("running", lost=28), Seen("running", lost=20), ["lost"]),
    (AFFECTED, "acks=all", Seen("running", lost=1, doubled=1), QUIET, ["lost"]),
    (AFFECTED, "idempotent", Seen("running", doubled=1), QUIET, ["doubled"]),
    (AFFECTED, "group", Seen("running", rebalances=1), QUIET, ["rebalances"]),
    (AFFECTED, "group", Seen("running", pause=12.0), Seen("running", pause=8.0), []),
    (AFFECTED, "group", Seen("running", pause=12.1), Seen("running", pause=8.0), ["pause"]),
    (AFFECTED, "group", Seen("hung"), QUIET, ["hung"]),
    (AFFECTED, "group", Seen("crashed"), Seen("hung"), ["crashed"]),
    (AFFECTED, "group", Seen("hung", errors=90, lost=9, pause=60), Seen("hung", errors=45, pause=30), ["lost"]),
    (AFFECTED, "group", Seen("running", rebalances=1), Seen("hung"), []),
    (AFFECTED, "group", Seen("running", rebalances=2), Seen("hung"), ["rebalances"]),
    (AFFECTED, "group", QUIET, Seen("crashed", 9, 9, 9, 9, 9.0), []),
])
def test_the_measures_in_which_moldau_is_worse(traffic, role, moldau, kafka, worse_in):
    verdict = judge(Cell("killed", "java", traffic, role), moldau, kafka, [])
    assert (verdict.worse_in, verdict.fails) == (worse_in, bool(worse_in))


@pytest.mark.parametrize("moldau, kafka", [(Seen(), QUIET), (QUIET, Seen())])
def test_an_unknown_side_fails(moldau, kafka):
    verdict = judge(Cell("killed", "java", HEALTHY, "group"), moldau, kafka, [])
    assert verdict.outcome == UNKNOWN and verdict.fails


def test_an_exemption_covers_only_its_cells_and_measures():
    exemptions = parse_exemptions(TABLE.format("| `frozen`, `killed` | `sarama` | any | `group` | `errors` | Why |"))

    def outcome(client, **counts):
        return judge(Cell("killed", client, HEALTHY, "group"), Seen("running", **counts), QUIET, exemptions).outcome
    assert outcome("sarama", errors=1) == "named"
    assert outcome("java", errors=1) == "worse"
    assert outcome("sarama", errors=1, lost=1) == "worse"


@pytest.mark.parametrize("row", ["| any | any | any | any | `errors` | |", "| any | any | any | any | any | A cause |",
                                 "| frozen | any | any | any | `errors` | A cause |"])
def test_a_vague_exemption_is_refused(row):
    with pytest.raises(ValueError):
        parse_exemptions(TABLE.format(row))


def test_documented_exemptions_name_cells_and_measures_that_exist():
    for exemption in parse_exemptions((ROOT / "docs/compatibility.md").read_text(encoding="utf-8")):
        assert exemption.measures <= {*COUNTS, "pause", *STATES[1:]}
        for named, existing in zip(exemption.cells, zip(*all_cells(EVENTS), strict=True), strict=True):
            assert named <= set(existing)


def seen(role, numbers, stored, **times):
    """The measurements of a role that reports one of the numbers each second, starting at 1 s."""
    history = History(Cell("killed", "java", AFFECTED, role), "topic", 0.0, list(enumerate(numbers, start=1)))
    return history.seen(stored, Times(**{"recovered": len(numbers), "ended": len(numbers), **times}))


def test_a_lost_record_does_not_end_a_producers_pause():
    assert seen("acks=1", [10, 11, 12, 13], [10, 13, 13]) == Seen("running", lost=2, doubled=1, pause=3)


def test_records_that_were_deleted_with_their_topic_are_not_lost():
    assert seen("acks=all", [10, 11, 12], [12], recreated=2.5) == Seen("running", pause=1)


def test_only_skipped_records_count_as_lost_for_a_consumer():
    assert seen("group", [10, 12, 12, 13], [10, 11, 12, 13, 14]) == Seen("running", lost=1, doubled=1, pause=1)


def test_the_pause_includes_the_silence_at_the_end():
    assert seen("group", [10, 11], [10, 11], ended=9).pause == 7


def test_a_producer_without_acks_whose_records_no_longer_arrive_has_hung():
    assert seen("acks=0", range(10, 20), [10], recovered=5) == Seen("hung", lost=4, pause=9)
