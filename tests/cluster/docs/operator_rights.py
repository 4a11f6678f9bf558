"""Set-ups in which a runbook's reader has only the rights that docs/security.md lists for it."""

import re

from tests.cluster.docs.pages import cluster, given, waiting_for
from tests.harness.paths import ROOT

ROW = re.compile(r"^\| \[[^]]+\]\((runbooks/[\w-]+)\.md\) \|(.*)\|(.*)\|$", re.MULTILINE)
# By page: the operations on the cluster, and those on the topics that it names.
RIGHTS = {page: (re.findall("[A-Z_]{4,}", on_cluster), re.findall("[A-Z_]{4,}", on_topics))
          for page, on_cluster, on_topics in ROW.findall((ROOT / "docs/security.md").read_text(encoding="utf-8"))}
NAMED_TOPICS = "--topic orders --topic addresses"
ORDERS = given("moldau topic create orders --partitions 3",
               """printf '%s:{"item": "tea", "cents": 450}\\n' ann bob carl dora | moldau produce orders -K :""",
               "moldau consume orders --group billing --exit")
HIDDEN_TOPIC = given("moldau topic create ledger --partitions 5", "seq 100 | moldau produce ledger")
# The rights that docs/links.md requires at a link's source.
LINK_RIGHTS = given("moldau acl allow link --operation read --operation describe-configs --topic orders",
                    "moldau acl allow link --operation describe --operation describe-configs --group '*' --cluster")


def as_admin(folder, port):
    return given(f"export MOLDAU_BROKERS=localhost:{port} MOLDAU_COMMAND_CONFIG={folder}/client.properties")


def user(name):
    """A user whose settings, in NAME.properties, are good for every cluster that has it."""
    return given(f"echo secret | moldau user create {name}",
                 f"printf '%s\\n' security.protocol=SASL_SSL ssl.ca.location=$PWD/trusted.pem "
                 f"sasl.mechanism=SCRAM-SHA-256 sasl.username={name} sasl.password=secret >{name}.properties")


def allow(operations, resources):
    return given(*(f"moldau acl allow operator --operation {operation} {resources}" for operation in operations))


def secured(page, *options, folder=".moldau", port=9092):
    on_cluster, on_topics = RIGHTS[page]
    return [*cluster("--secure", f"--dir {folder}", f"--port {port}", *options), *as_admin(folder, port),
            *given(f"cat {folder}/ca.pem >>trusted.pem"), *user("operator"),
            *allow(on_cluster, "--cluster"), *allow(on_topics, NAMED_TOPICS)]


def one_cluster(page, *options):
    return [*secured(page, *options), *HIDDEN_TOPIC, *ORDERS]


def primary_and_standby(page):
    return [*secured(page, "--brokers 1", folder="source", port=9192), *user("link"), *LINK_RIGHTS, *ORDERS,
            *secured(page), *user("link"), *LINK_RIGHTS, *HIDDEN_TOPIC]


def as_operator(steps):
    """A denial fails the page even if its command succeeds, as the command may then have left something out."""
    steps = [step._replace(text=re.sub(r"--source \S+", r"\g<0> --source-config link.properties", step.text))
             for step in steps if not step.is_set_up]
    return [*given("unset MOLDAU_BROKERS", "export MOLDAU_COMMAND_CONFIG=operator.properties"),
            *steps,
            *given("! grep -r --include='*.log' -I 'authorization failed, User:operator' .",
                   "moldau topic describe ledger  # exit code 1"),
            *as_admin(".moldau", 9092), *waiting_for("moldau consume ledger --exit | wc -l | grep -x 100")]
