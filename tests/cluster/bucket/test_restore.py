"""All disks are destroyed, and a backup brings the cluster back. This holds for every kind of store."""

from tests.cluster.bucket import bank
from tests.cluster.bucket.site import Site
from tests.harness.waiting import wait_until

SCHEMA_ID_GAP = 100_000


def test_transfers_balance_after_the_loss_of_all_disks(tmp_path, store):
    with Site(tmp_path / "site", store) as site:
        site.configure("log.cleaner.backoff.ms=200\nbackup.interval.ms=1000")
        site.serve()
        bank.open_bank(site)
        site("user", "create", "ann", "--generate")
        site("quota", "set", "--user", "ann", "producer_byte_rate=12345")
        users, quotas = site("user", "list", "-o", "json").json, site("quota", "list", "-o", "json").json
        schema = site.registry().register("transfers-value", 1)
        with bank.tellers_at_work(site, schema) as tellers:
            for node in site.ids:
                bank.wait_for_more(tellers, 40)
                site.kill(node)
                bank.wait_for_more(tellers, 10)
                site.back_up()
                site.serve(node)
                site.wait_until_healthy()
            local_start = wait_until(lambda: site.local_start("transfers"), "old segments have left the disks")
            at_least = [teller.committed for teller in tellers]
            backup = site.back_up()
            bank.wait_for_more(tellers, 10)
        later_schema = site.registry().register("later-value", 2)
        old_cluster = site("cluster", "status", "-o", "json").json["cluster"]

        site.destroy()
        source = sorted(store.keys())
        site.offline("backup", "verify", backup["id"])
        site.restore("--backup", backup["id"])
        assert site("cluster", "status", "-o", "json").json["cluster"] != old_cluster
        assert site.local_start("transfers") >= local_start, "tiered records return to the bucket"
        counts = bank.audit(site)
        for low, count, teller in zip(at_least, counts, tellers, strict=True):
            assert low <= count < teller.committed
        assert site("user", "list", "-o", "json").json == users
        assert site("quota", "list", "-o", "json").json == quotas
        assert site.registry().call("GET", "/subjects") == ["transfers-value"]
        assert site.registry().register("other-value", 3) == later_schema + SCHEMA_ID_GAP

        with bank.tellers_at_work(site, schema) as tellers:
            wait_until(lambda: all(teller.committed for teller in tellers), "the groups have their positions")
            bank.wait_for_more(tellers, 20)
            site.kill(0)
            bank.wait_for_more(tellers, 20)
        assert bank.audit(site) == [teller.committed for teller in tellers]
        site.back_up()
        assert sorted(store.keys()) == source
