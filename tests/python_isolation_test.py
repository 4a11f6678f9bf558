"""How the Python client finds the addresses of a broker that is cut off or frozen."""


import pytest
from moldau.addresses import Addresses

ALL = {0: "zero:1", 1: "one:1", 2: "two:1"}


def report(addresses, address, listed, now):
    addresses.responded(address)
    addresses.update(address, {broker: ALL[broker] for broker in listed}, now)


@pytest.fixture
def addresses():
    """Every address has responded and listed all brokers."""
    addresses = Addresses("bootstrap:1")
    for address in ("bootstrap:1", *ALL.values()):
        report(addresses, address, [0, 1, 2], now=0)
    return addresses


def test_a_broker_that_another_one_omits_is_avoided_until_it_is_listed_again(addresses):
    report(addresses, "one:1", [1, 2], now=10)
    assert addresses.views.isolated() == {"zero:1"}
    assert addresses.address_for(0, now=10) == addresses.address_for(-1, now=10) == "one:1", (
        "the others may not know it yet")
    assert addresses.address_for(2, now=10) == "two:1"
    addresses.failed("zero:1", now=10)
    report(addresses, "zero:1", [0, 1, 2], now=11)
    assert addresses.address_for(0, now=11) == "one:1", "it responds, and does not know that it is cut off"
    report(addresses, "one:1", [0, 1, 2], now=40)
    assert addresses.address_for(0, now=40) == "zero:1"


@pytest.mark.parametrize(("listed", "isolated"), [([1, 2], False), ([0, 1, 2], True), (None, True)])
def test_a_bootstrap_address_is_avoided_unless_it_soon_agrees(addresses, listed, isolated):
    report(addresses, "one:1", [1, 2], now=10)
    assert not addresses.views.is_isolated("bootstrap:1") and addresses.views.has_recent_dispute(10)
    assert "bootstrap:1" in addresses.to_probe(10, routine=False, busy=())
    if listed:
        report(addresses, "bootstrap:1", listed, now=10.1)
    report(addresses, "one:1", [1, 2], now=10.5)
    assert addresses.views.is_isolated("bootstrap:1") == isolated


def test_a_cut_off_broker_that_omits_a_restarted_one_is_outvoted(addresses):
    for now in (10, 11):
        report(addresses, "zero:1", [0, 1], now)
        for address in ("one:1", "two:1", "bootstrap:1"):
            report(addresses, address, [1, 2], now)
    assert addresses.views.isolated() == {"zero:1"}
    assert addresses.address_for(2, now=11) == "two:1"


def test_a_witness_that_fails_no_longer_counts(addresses):
    report(addresses, "one:1", [1, 2], now=10)
    addresses.failed("one:1", now=11)
    assert addresses.address_for(0, now=11) == "zero:1"


def test_probes_are_sent_only_when_needed_and_skip_busy_addresses(addresses):
    assert addresses.to_probe(1, routine=False, busy=()) == []
    assert sorted(address for _ in range(3) for address in addresses.to_probe(1, routine=True, busy=["zero:1"])) == [
        "bootstrap:1", "one:1", "two:1"]
    addresses.address_for(3, now=1)
    assert len(addresses.to_probe(1, routine=False, busy=())) == 1, "for the address of that new broker"
