"""A link's password is encrypted on disk, or else the commands warn. Its changes of topics are audited."""

import json
import pathlib
from collections.abc import Iterator

import pytest

from tests.harness.command import ERROR
from tests.harness.local import Cluster
from tests.harness.waiting import wait_until
from tests.support.link import create_link, link_status, running_moldau, wait_for_end, wait_for_note
from tests.support.login import Login


@pytest.fixture(scope="module")
def secured_source(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with running_moldau(tmp_path_factory.mktemp("source") / "cluster", secure=True) as cluster:
        yield cluster


def files_with_password(cluster: Cluster, source: Cluster) -> list[pathlib.Path]:
    """Stops the cluster, so that its files no longer change."""
    cluster.local("stop")
    password = Login(source.folder / "client.properties").password.encode()
    return [path for path in cluster.folder.rglob("*") if path.is_file() and password in path.read_bytes()]


def test_the_password_is_on_no_disk_and_needs_the_key(secured_source: Cluster, tmp_path: pathlib.Path) -> None:
    source, credentials = secured_source, ("--source-config", secured_source.folder / "client.properties")
    source("topic", "create", "hidden", "-p", 1)
    source.produce("hidden", ["a"])
    with running_moldau(tmp_path / "cluster") as cluster:
        create_link(cluster, "old", source.address(), "hidden", *credentials)
        wait_for_end(cluster, "hidden", 1)
        assert link_status(cluster, "old")["plain_text_secrets"] == []
        assert cluster("link", "alter", "old", "--rate", "10MB").err == ""
        assert files_with_password(cluster, source) == []

        (cluster.folder / "link.key").unlink()
        cluster.start()
        wait_for_note(cluster, "old", "options", "link.secret.key is not the key that encrypted it")
        assert "--source-config" in cluster("link", "alter", "old", "--rate", "20MB", code=ERROR).err
        cluster("link", "alter", "old", *credentials)
        source.produce("hidden", ["b"])
        wait_for_end(cluster, "hidden", 2)


def test_plain_text_is_named_until_it_is_replaced(secured_source: Cluster, tmp_path: pathlib.Path) -> None:
    source, credentials = secured_source, ("--source-config", secured_source.folder / "client.properties")
    source("topic", "create", "plain", "-p", 1)
    source.produce("plain", ["a"])
    with running_moldau(tmp_path / "cluster") as cluster:
        cluster("cluster", "features", "downgrade", "--feature", "metadata.version=12")
        created = cluster("link", "create", "old", "--source", source.address(), "--topic", "plain", *credentials)
        assert "in plain text. Set link.secret.key" in created.err
        wait_for_end(cluster, "plain", 1)
        assert files_with_password(cluster, source) != []

        cluster.start()
        cluster("cluster", "features", "upgrade")
        assert "moldau link alter old --source-config FILE" in cluster("link", "status", "old").out
        assert cluster("link", "alter", "old", *credentials).err == ""
        assert link_status(cluster, "old")["plain_text_secrets"] == []


def test_changes_of_topics_are_audited(secured_source: Cluster, tmp_path: pathlib.Path) -> None:
    source = secured_source
    source("topic", "create", "audited", "-p", 1, "-c", "retention.ms=9000000")
    with running_moldau(tmp_path / "cluster", "audit.enable=true") as cluster:
        def changes(count: int) -> dict[str, dict[str, str]]:
            def recorded() -> list[dict[str, object]] | None:
                events = map(json.loads, cluster("audit", "-o", "json").out.splitlines())
                found = [one for one in events if one["principal"] == "Link:old" and one["resource"] == "audited"]
                return found if len(found) == count else None

            return {one["operation"]: one["details"] for one in wait_until(recorded, "the changes are recorded")}

        create_link(cluster, "old", source.address(), "audited", "--source-config", source.folder / "client.properties")
        wait_for_end(cluster, "audited", 0)
        assert changes(1)["CreateTopics"]["set.retention.ms"] == "9000000"
        source("topic", "alter", "audited", "-p", 2, "-c", "retention.ms=8000000")
        later = changes(3)
        assert later["CreatePartitions"] == {"partitions": "2"}
        assert later["IncrementalAlterConfigs"] == {"set.retention.ms": "8000000"}
