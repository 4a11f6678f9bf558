"""Links that log in to their source by Kerberos."""

import base64
import time

import pytest

from tests.harness.command import OK
from tests.harness.waiting import wait_until
from tests.support.kerberos import BROKER, client_properties, jaas, kerberos_cluster, running_kdc
from tests.support.link import create_link, link_status, running_moldau, wait_for_end

SECRET_KEY = f"link.secret.key={'k' * 20}"
TICKET_SECONDS = 4
KDC_TIMEOUT_SECONDS = 50  # for how long the library waits, at least


@pytest.fixture(scope="module")
def kdc(tmp_path_factory):
    with running_kdc(tmp_path_factory.mktemp("kdc")) as running:
        yield running


@pytest.fixture(scope="module")
def source(kdc, tmp_path_factory):
    with kerberos_cluster(kdc, tmp_path_factory.mktemp("source"), "allow.everyone.if.no.acl.found=true",
                          "listener.name.sasl_ssl.gssapi.connections.max.reauth.ms=2000") as cluster:
        yield cluster


@pytest.fixture
def destination(kdc, tmp_path):
    with running_moldau(tmp_path / "cluster", SECRET_KEY) as cluster:
        yield cluster


def source_config(kdc, source, name, *lines):
    return ["--source-config", client_properties(kdc.folder / f"{name}.properties", source.folder / "ca.pem",
                                                 f"sasl.jaas.config={jaas(kdc.keytab(name), name)}", *lines)]


def start_link(kdc, source, destination, name):
    """The link, its topic and its principal have one name. The topic has one record, which is copied."""
    source("topic", "create", name, "-p", 1)
    source.produce(name, ["first"])
    create_link(destination, name, source.address(), name, *source_config(kdc, source, name))
    wait_for_end(destination, name, 1)


def test_a_link_gets_new_tickets_and_hides_its_keytab(kdc, source, destination):
    keytab = kdc.add("short", "-maxlife", f"{TICKET_SECONDS}s")
    start_link(kdc, source, destination, "short")
    verified = destination("link", "verify", "short", *source_config(kdc, source, "short"))
    assert "no differences in 1 record" in verified.out
    secret = base64.b64encode(keytab.read_bytes()).decode()
    keytab.unlink()

    logins = kdc.logins("short")
    time.sleep(TICKET_SECONDS + 2)  # the tickets and then the sessions end
    source.produce("short", ["second"])
    wait_for_end(destination, "short", 2)
    assert kdc.logins("short") > logins
    assert secret not in str(link_status(destination, "short")) + destination.log()


def test_a_link_survives_new_keys_on_both_sides(kdc, source, destination):
    kdc.add("rekeyed")
    start_link(kdc, source, destination, "rekeyed")
    kdc.new_key("rekeyed")
    kdc.new_key(BROKER)  # so the link needs new tickets
    wait_until(lambda: "The keytab must have the principal's current key" in str(link_status(destination, "rekeyed")),
               "the status names the old keytab")
    source.produce("rekeyed", ["second"])
    destination("link", "alter", "rekeyed", *source_config(kdc, source, "rekeyed"))
    wait_for_end(destination, "rekeyed", 2)


def test_a_link_names_its_old_keytab_once_its_ticket_has_expired(kdc, source, destination):
    kdc.add("outdated", "-maxlife", f"{TICKET_SECONDS}s")
    start_link(kdc, source, destination, "outdated")
    kdc.new_key("outdated")
    wait_until(lambda: "The keytab must have the principal's current key" in str(link_status(destination, "outdated")),
               "the status names the old keytab")


def test_a_silent_kdc_delays_only_the_link(kdc, source, destination):
    kdc.add("waiting")
    start_link(kdc, source, destination, "waiting")
    destination("topic", "create", "local", "-p", 1)
    with kdc.silent():
        began = time.monotonic()
        destination("link", "alter", "waiting", "--set", "socket.connection.setup.timeout.ms=2000")
        wait_until(lambda: "the KDC does not respond" in str(link_status(destination, "waiting")), "the status has it")
        destination.produce("local", ["synced"])
        destination.local("stop")
        assert time.monotonic() - began < KDC_TIMEOUT_SECONDS
    source.produce("waiting", ["second"])
    destination.start(f"--set={SECRET_KEY}")
    wait_for_end(destination, "waiting", 2)


def test_a_link_never_uses_the_brokers_files_or_tickets(kdc, source, destination):
    keytab = kdc.add("local")
    create = ("link", "create", "wrong", "--source", source.address(), "--set", "security.protocol=SASL_SSL",
              "--set", "sasl.mechanism=GSSAPI")
    for more, reason in (((), "needs a keytab"), (("--set", f"sasl.kerberos.keytab={keytab}"), "names a file")):
        result = destination.run(*create, *more)
        assert result.code != OK
        assert reason in result.err
