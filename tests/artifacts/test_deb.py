"""The Debian package declares all that it needs."""

from tests.artifacts.roots import FAILOVER, LAB, empty_root


def test_it_installs_serves_and_is_removed():
    with empty_root("debian-12") as root:
        root.install("/dist/*.deb")
        assert len(list(root.path.glob("usr/share/doc/moldau/copyright*"))) == 4
        root.run(FAILOVER + LAB)
        root.run("dpkg --purge moldau; [[ ! -e /usr/lib/moldau ]]", user="root")
