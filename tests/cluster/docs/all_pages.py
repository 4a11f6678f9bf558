"""./dev docs: runs, in order, the commands of the user pages and of the runbooks that need only one machine."""

import shlex
import shutil

import pytest

from tests.cluster.docs.operator_rights import ORDERS, RIGHTS, as_operator, one_cluster, primary_and_standby
from tests.cluster.docs.pages import as_typed, cluster, given, run, steps_of, waiting_for
from tests.harness.apache_kafka import install_kafka
from tests.harness.paths import ROOT
from tests.support.link import KAFKA_SETTINGS, SourceKafka
from tests.support.registries import GO_ENVIRONMENT, Skip, go_toolchain, install_step

# No page has a set-up here: each creates what it needs.
PAGES = [
    "local-cluster", "aimed-faults", "application-tests", "command-line", "records", "groups", "client", "python",
    "console", "monitoring", "lab", "links", "tenants", "tiering", "backup", "runbooks/alerts", "runbooks/authority",
    "runbooks/compaction", "runbooks/debugging", "runbooks/disaster", "runbooks/disks", "runbooks/partitions",
    "runbooks/restart", "runbooks/restore", "runbooks/scaling", "runbooks/undelete", "runbooks/upgrade",
]
# The same on secured clusters, beside a topic that the operator can't see.
OPERATED = {
    "runbooks/compaction": one_cluster("runbooks/compaction"),
    "runbooks/debugging": one_cluster("runbooks/debugging"),
    "runbooks/disaster": primary_and_standby("runbooks/disaster"),
    "runbooks/disks": [*one_cluster("runbooks/disks"), *given("moldau topic create addresses")],
    "runbooks/partitions": one_cluster("runbooks/partitions", "--brokers 5", "--set balancer.enable=false"),
    "runbooks/restart": one_cluster("runbooks/restart"),
    "runbooks/scaling": one_cluster("runbooks/scaling", "--set balancer.settle.ms=1000"),
    "runbooks/upgrade": one_cluster("runbooks/upgrade"),
}
# For each example, a command that succeeds once the example has worked.
RESULTS = {
    "analytics": "sqlite3 views.db 'SELECT page FROM counts' | grep /home",
    "compensation": "printed booked",
    "idempotent": "sqlite3 accounts.db 'SELECT * FROM accounts' | grep 450",
    "log_send": "moldau consume logs --exit | grep error",
    "log_store": "sqlite3 logs.db 'SELECT line FROM lines' | grep error",
    "media": "cmp film.mp4 received/film.mp4",
    "recommendations": "printed teapot",
    "retries": "moldau group list | grep events-hook",
    "services": """printed '{"item": "tea"}'""",
}
# The services that two of the examples call.
WEB_SERVER = """python3 - <<'PROGRAM'  # until Ctrl-C
from http.server import BaseHTTPRequestHandler, HTTPServer
class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.end_headers()
    do_GET = do_POST = do_PUT
HTTPServer(("localhost", 8000), Handler).serve_forever()
PROGRAM"""


@pytest.mark.parametrize("page", PAGES)
def test_page(tmp_path, page):
    run(as_typed(f"docs/{page}.md"), tmp_path)


@pytest.mark.parametrize("page", OPERATED)
def test_runbook_with_least_privilege(tmp_path, page):
    assert sorted(OPERATED) == sorted(RIGHTS)
    run([*OPERATED[page], *as_operator(steps_of(f"docs/{page}.md"))], tmp_path)


def test_first_program(tmp_path):
    """The downloads come first, because a page runs without a network. They go to a copy of the programs."""
    programs = "examples/first-program"
    copy = shutil.copytree(ROOT / programs, tmp_path / "programs")
    steps = [step._replace(text=step.text.replace(programs, str(copy))) for step in as_typed("docs/first-program.md")]
    try:
        for download in (step.text for step in steps if not step.runs):
            install_step(["bash", "-c", f"PATH={shlex.quote(str(go_toolchain()))}:$PATH; {download}"],
                         environment=GO_ENVIRONMENT)
    except Skip as reason:
        pytest.skip(str(reason))
    run(steps, tmp_path)


def test_moving_from_kafka(tmp_path):
    """The page's reader has a Kafka with data."""
    kafka = SourceKafka(install_kafka(), tmp_path / "kafka", 9192, ids=[0])
    kafka.make(KAFKA_SETTINGS)
    steps = [step._replace(text=step.text.replace("kafka-0:9092", kafka.addresses()))
             for step in as_typed("docs/runbooks/from-kafka.md")]
    run([*given(f"{shlex.join(kafka.command(0))}  # until Ctrl-C"),
         *waiting_for(f"moldau topic list -b {kafka.addresses()}"),
         *given(f"export MOLDAU_BROKERS={kafka.addresses()}"), *ORDERS, *given("unset MOLDAU_BROKERS"),
         *steps], tmp_path)


def test_all_examples_after_the_readme(tmp_path):
    assert sorted(RESULTS) == sorted(path.stem for path in ROOT.glob("examples/kafka/*.py"))
    steps = [*cluster(), *steps_of("README.md"), *steps_of("docs/examples.md"),
             *given("cp -r examples/kafka copy && cd copy", "head -c 3M /dev/urandom >film.mp4", WEB_SERVER,
                    "eventually 'curl localhost:8000'")]
    for name, result in RESULTS.items():
        example_steps = steps_of(f"examples/kafka/{name}.py")
        # A reader queries a database only after the program has had time to fill it.
        queries = [step for step in example_steps if step.text.startswith("sqlite3")]
        steps += [*(step for step in example_steps if step not in queries), *waiting_for(result), *queries]
    run(steps, tmp_path)
