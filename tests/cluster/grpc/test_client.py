"""The client library, used by programs outside the checkout that are built against an installation."""

import os
import shutil
import signal
import subprocess

import pytest

from tests.harness.paths import ROOT
from tests.harness.ports import controller_port
from tests.harness.waiting import TIMEOUT_SECONDS, wait_until
from tests.support.cluster_state import ALL, leader, others, wait_until_healthy


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    """Builds examples/client as a user would, and returns the build folder."""
    folder = tmp_path_factory.mktemp("outside")
    shutil.copytree(ROOT / "examples/client", folder / "example")
    for step in (["--install", ROOT / "build/release", "--prefix", folder / "usr"],
                 ["-S", folder / "example", "-B", folder / "build", f"-DCMAKE_PREFIX_PATH={folder}/usr"],
                 ["--build", folder / "build", "--parallel"]):
        process = subprocess.run(["cmake", *step], capture_output=True, text=True, check=False)
        assert process.returncode == 0, process.stdout + process.stderr
    return folder / "build"


def grpc_addresses(cluster, brokers):
    return ",".join(f"127.0.0.1:{controller_port(cluster.port + broker)}" for broker in brokers)


def test_a_million_records_arrive_once_and_in_order_though_their_leader_dies(three, built):
    three.start()
    three("topic", "create", "million", "-r", 3)
    topic = three("topic", "describe", "million", "-o", "json").json[0]
    partition_leader = topic["partitions"][0]["leader"]
    log = three.folder / f"broker-{partition_leader}" / "data" / f"{topic['id']}.0"
    controller, _ = wait_until(lambda: leader(three), "there is an active controller")
    follower = next(broker for broker in ALL if broker not in (partition_leader, controller))
    pid = three.broker(follower)["pid"]

    # While that follower is stopped nothing is acknowledged, so the client sends only the first records.
    os.killpg(pid, signal.SIGSTOP)
    try:
        with subprocess.Popen([built / "million", grpc_addresses(three, others(follower))],
                              stdout=subprocess.PIPE, text=True) as program:
            wait_until(lambda: any(segment.stat().st_size for segment in log.glob("*.log")),
                       "the first records have arrived")
            three.local("kill", partition_leader)
            os.killpg(pid, signal.SIGCONT)
            output, _ = program.communicate(timeout=TIMEOUT_SECONDS)
    finally:
        os.killpg(pid, signal.SIGCONT)
    assert (program.returncode, output) == (0, "a million records, once each and in order\n")


def test_each_order_has_one_invoice_though_brokers_and_programs_die(three, built, tmp_path):
    """Two programs share the orders. Each broker and each program is killed and restarted once."""
    three.start()
    three("topic", "create", "orders", "--partitions", 3, "-r", 3)
    programs = {}

    def start(name):
        with (tmp_path / f"{name}.log").open("a") as log:
            programs[name] = subprocess.Popen([built / "invoices", grpc_addresses(three, ALL), name], stderr=log)

    def invoices(to):
        return three.run("consume", "invoices", "-e", to=to).out.splitlines()

    def wait_for_invoices(count, to):
        wait_until(lambda: len(invoices(to)) >= count, f"{count} orders have an invoice")

    orders = []
    try:
        for name in ("billing-1", "billing-2"):
            start(name)
        for broker in ALL:
            orders += [f"order {len(orders) + i}" for i in range(200)]
            three.produce("orders", orders[-200:])
            alive = others(broker)[0]
            wait_for_invoices(len(orders) - 199, alive)
            three.local("kill", broker)
            if broker > 0:
                name = f"billing-{broker}"
                programs[name].kill()
                programs[name].wait()
                start(name)
            wait_for_invoices(len(orders), alive)
            three.local("start", broker)
            wait_until_healthy(three)
        assert all(program.poll() is None for program in programs.values()), "they go on by themselves"
    finally:
        for program in programs.values():
            program.kill()
            program.wait()
    assert sorted(invoices(0)) == sorted(f"invoice for {order}" for order in orders)


@pytest.mark.parametrize("fault", ["cut", "pause"])
def test_a_program_leaves_its_bootstrap_broker_when_that_is_isolated(three, built, fault):
    """The broker leads a partition of each topic and serves the group's member. It never recovers."""
    three.start()
    three("topic", "create", "orders", "--partitions", 3, "-r", 3)
    orders = [f"order {i}" for i in range(60)]

    def invoices():
        return three.run("consume", "invoices", "-e", to=1).out.splitlines()

    def order(part):
        for partition in range(3):
            three("produce", "orders", "--partition", partition, to=1,
                  stdin="".join(f"{line}\n" for line in part[partition::3]))

    with subprocess.Popen([built / "invoices", f"localhost:{controller_port(three.port)}", "billing-1"]) as program:
        try:
            order(orders[:30])
            wait_until(lambda: len(invoices()) >= 30, "the first orders have an invoice")
            if fault == "pause":
                three.local("pause", 0, "--machine")
            else:
                for other in others(0):
                    three.local("cut", 0, other)
            wait_until(lambda: all(row["leader"] in others(0) for topic in ("orders", "invoices") for row in
                                   three("topic", "describe", topic, "-o", "json", to=1).json[0]["partitions"]),
                       "other brokers lead")
            order(orders[30:])
            wait_until(lambda: len(invoices()) >= 60, "all orders have an invoice")
        finally:
            program.kill()
    assert sorted(invoices()) == sorted(f"invoice for {line}" for line in orders)


def test_pkg_config_has_the_flags_to_build_a_program(built, tmp_path):
    libraries = built.parent / "usr/lib"
    environment = {**os.environ, "PKG_CONFIG_PATH": f"{libraries}/pkgconfig", "LD_LIBRARY_PATH": str(libraries)}
    script = f"c++ -std=c++20 '{ROOT}/examples/client/million.cc' $(pkg-config --cflags --libs moldau) && ./a.out ,"
    process = subprocess.run(["sh", "-c", script], capture_output=True, text=True, cwd=tmp_path, env=environment,
                             check=False)
    assert "give HOST:PORT of a broker" in process.stderr, process


def test_one_address_is_enough(cluster, built):
    cluster.start()
    process = subprocess.run([built / "million", grpc_addresses(cluster, [0])], capture_output=True, text=True,
                             timeout=TIMEOUT_SECONDS, check=False)
    assert process.returncode == 0, process
    assert cluster.consume("million", "--from", 999_998) == ["999998", "999999"], "Kafka's clients read the same"


def test_an_empty_address_is_refused_with_what_to_do(built, tmp_path):
    process = subprocess.run([built / "million", ","], capture_output=True, text=True, cwd=tmp_path,
                             timeout=TIMEOUT_SECONDS, check=False)
    assert "give HOST:PORT of a broker" in process.stderr, process
