"""The Debian package declares all that it needs."""

from tests.artifacts.roots import FAILOVER, LAB, empty_root

# Header-only, linked statically, or included.
BUILT_IN = ("libabsl-dev", "libboost1.81-dev", "libcli11-dev", "libgrpc-dev", "libprotobuf-dev", "libre2-dev",
            "librocksdb-dev", "libstdc++6", "nlohmann-json3-dev")


def test_it_installs_serves_and_is_removed():
    with empty_root("debian-12") as root:
        root.install("/dist/*.deb")
        licences = {path.name for path in root.path.glob("usr/share/doc/moldau/copyright*")}
        assert licences == {"copyright", *(f"copyright.{package}" for package in BUILT_IN)}
        root.run(FAILOVER + LAB)
        root.run("dpkg --purge moldau; [[ ! -e /usr/lib/moldau ]]", user="root")
