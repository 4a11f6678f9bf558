"""What commands and HTTP routes answer where something is going on: exit codes, and the keys of their JSON."""

import json
import re
from collections.abc import Callable
from functools import partial
from typing import Any

from tests.harness.command import CommandResult, moldau
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.released import sample_access, sample_groups, sample_link, sample_schemas, sample_transactions
from tests.released.lists import List
from tests.support.web import get

# (command, arguments), one after the other in a cluster of three with a broker that is gone.
COMMANDS = [
    ("topic create", "orders"),
    ("topic create", "payments --partitions 2 --replication-factor 2"),
    ("topic alter", "payments --set retention.ms=1000000000"),
    ("topic describe", "payments"),
    ("topic describe", "missing"),
    ("topic list", "--internal"),
    ("topic delete", "payments"),
    ("produce", "orders --key customer --header region=north"),
    ("consume", "orders --exit --group billing"),
    ("consume", "orders --count 100 --timeout 1"),
    ("group list", ""),
    ("group describe", "billing"),
    ("group describe", "missing"),
    ("group seek", "billing orders --to beginning"),
    ("group delete", "billing"),
    ("partition move", "orders:0 --to 0,2 --dry-run"),
    ("partition move", "orders:0 --to 0,1,2"),
    ("partition status", ""),
    ("partition cancel", "orders:0"),
    ("partition elect", "orders"),
    ("broker list", ""),
    ("broker describe", "0"),
    ("broker describe", "7"),
    ("broker can-restart", "0"),
    ("broker drain", "0"),
    ("broker undrain", "0"),
    ("controller status", ""),
    ("controller add", "7"),
    ("controller transfer", "0"),
    ("cluster status", ""),
    ("wait ready", "--timeout 0.1"),
    ("lab steady", "orders --seconds 0.1"),
    ("broker unregister", "2"),
]
# On a single broker that has an authorizer, an open transaction, groups of each type, schemas and a link.
WITH_AN_AUTHORIZER = [
    ("transaction list", ""),
    ("transaction list", "--hanging"),
    ("transaction describe", sample_transactions.TRANSACTIONAL_ID),
    ("transaction describe", "missing"),
    ("transaction abort", sample_transactions.TRANSACTIONAL_ID),
    ("user create", "ann --generate"),
    ("user password", "ann --generate"),
    ("user list", ""),
    ("acl allow", "ann --consumer --topic orders --group billing"),
    ("acl deny", "ann --operation write --topic orders"),
    ("acl list", ""),
    ("acl explain", "ann read --topic orders"),
    ("acl explain", "ann write --topic orders"),
    ("acl remove", "ann"),
    ("quota set", "--user ann producer_byte_rate=1000000"),
    ("quota list", ""),
    ("user delete", "ann"),
    ("cluster features", ""),
    ("cluster features upgrade", "--dry-run"),
    ("group describe", sample_groups.CONSUMER_GROUP),
    ("group describe", sample_groups.SHARE_GROUP),
    ("group config", sample_groups.SHARE_GROUP),
    ("consume", f"{sample_groups.TOPIC} --share {sample_groups.SHARE_GROUP} --count 1"),
    ("topic trim", f"{sample_groups.TOPIC} --to end --dry-run"),
    ("schema list", ""),
    ("schema show", "customer"),
    ("schema show", "missing"),
    ("schema config", "order"),
    ("schema delete", "payment --yes"),
    ("link list", ""),
    ("link status", sample_link.LINK),
    ("link status", "missing"),
    ("balance status", ""),
    ("balance plan", ""),
]
WITHOUT_A_CLUSTER = [
    ("topic", ""),
    ("topic list", "--nonsense"),
    ("topic list", "-b localhost:1"),
    ("cluster status", "-b localhost:1"),
    ("config check", ""),
    ("config check", "--set nonsense=1"),
    ("config explain", "retention.ms"),
    ("config explain", "nonsense"),
    ("config migrate", "/dev/null"),
    ("serve", "--set nonsense=1"),
]
ROUTES = ["/v1/cluster", "/v1/partitions", "/v1/brokers/0/can-restart"]


def in_trouble(cluster: Cluster) -> None:
    """Starts it, and loses broker 2, which no partition needs."""
    cluster.start("--set=broker.rack=north")
    cluster("topic", "create", "orders", "--partitions", 1, "--replication-factor", 3)
    cluster("partition", "move", "orders:0", "--to", "0,1", "--wait")
    cluster("wait", "ready", "--brokers", 3)
    cluster.local("kill", 2)
    wait_until(lambda: cluster.run("cluster", "status", "-o", "json").json["fenced"] == [2], "it is fenced")


def with_an_authorizer(cluster: Cluster) -> None:
    """Starts it, and writes what WITH_AN_AUTHORIZER needs."""
    cluster.start(*sample_access.OPTIONS, *sample_groups.OPTIONS)
    sample_groups.write(cluster)
    sample_schemas.write(cluster)
    login = cluster.folder / "registry.properties"
    login.write_text(f"basic.auth.user.info={sample_schemas.USER}:{sample_schemas.PASSWORD}\n", encoding="ascii")
    cluster.login = ["--command-config", login]
    sample_link.write(cluster, cluster.folder.with_name("source"))
    sample_transactions.write(cluster)
    wait_until(lambda: has_reported_load(cluster), "the broker reports its load")


def has_reported_load(cluster: Cluster) -> bool:
    broker, = cluster("balance", "status", "-o", "json").json["brokers"]
    return all(value is not None for key, value in broker.items() if "bytes" in key)


def keys(value: Any, path: str = "") -> List:
    """What JSON has where; a name that comes from data counts as *."""
    if isinstance(value, dict):
        out: List = {path: ["object"]}
        for name, one in value.items():
            part = name if re.fullmatch("[a-z][a-z0-9_]*", name) else "*"
            add(out, keys(one, f"{path}.{part}".lstrip(".")))
        return out
    if isinstance(value, list):
        out = {path: ["list"]}
        for one in value:
            add(out, keys(one, f"{path}[]"))
        return out
    kinds = {bool: "boolean", int: "number", float: "number", str: "string"}
    return {path: [kinds[type(value)]] if value is not None else []}


def add(to: List, more: List) -> None:
    for path, kinds in more.items():
        to[path] = sorted({*to.get(path, []), *kinds})


def settled(cluster: Cluster, *arguments: str, stdin: str) -> CommandResult:
    """Runs a command. `cluster status` reports a dead controller only some seconds after the latest election."""
    def attempt() -> CommandResult | None:
        result = cluster.run(*arguments, stdin=stdin)
        return None if arguments[:2] == ("cluster", "status") and not result.json["unheard_controllers"] else result

    return wait_until(attempt, "the dead controller is reported")


def exit_codes_and_json(cluster: Cluster, authorizing: Cluster) -> tuple[List, List]:
    """Of a cluster that is in trouble. One list names commands with their arguments, the other without."""
    codes: List = {}
    found: List = {}

    def tell(name: str, text: str) -> None:
        add(found, {f"{name} {path}".rstrip(): kinds for path, kinds in keys(json.loads(text)).items()})

    groups: list[tuple[Callable[..., CommandResult], list[tuple[str, str]]]] = [
        (moldau, WITHOUT_A_CLUSTER), (partial(settled, cluster), COMMANDS), (authorizing.run, WITH_AN_AUTHORIZER)]
    for run, calls in groups:
        for command, arguments in calls:
            as_json = [] if command in ("topic", "serve") else ["-o", "json"]
            answer = run(*command.split(), *arguments.split(), *as_json, stdin="one\ntwo\n")
            codes[f"{command} {arguments}".rstrip()] = [str(answer.code)]
            for text in answer.out.splitlines() if command == "consume" else [answer.out]:
                if text:
                    tell(command, text)
    for route in ROUTES:
        tell(f"GET {route}", get(cluster, route)[1])
    return codes, dict(sorted(found.items()))


def http_routes(cluster: Cluster) -> List:
    """With their parameters, as / lists them."""
    return {line.split()[0]: re.findall(r"(\w+)=", line) for line in get(cluster, "/")[1].splitlines()}
