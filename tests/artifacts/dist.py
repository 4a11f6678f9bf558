"""The files that ./dev release has built."""

import re

from moldau import __version__ as VERSION

from tests.deploy.manifests import output
from tests.harness.paths import ROOT

DIST = ROOT / "build/dist"


def unpack(architecture, folder):
    """Unpacks a tarball into the folder, and returns its program."""
    folder.mkdir()
    output("tar", "-xf", DIST / f"moldau-{VERSION}-linux-{architecture}.tar.gz", "-C", folder, "--strip-components=1")
    return folder / "bin/moldau"


def assert_licences(prefix):
    listing = (prefix / "share/doc/moldau/bundled.txt").read_text(encoding="ascii")
    packages = {line.split()[0] for line in listing.partition("\n\n")[2].splitlines()[1:]}
    assert {"libssl3", "libgnutls30", "libstdc++6", "libcli11-dev"} <= packages
    assert {path.parent.name for path in prefix.glob("share/doc/*/copyright")} == packages | {"moldau"}
    assert (prefix / "share/common-licenses/LGPL-3").is_file()


def assert_glibc_2_34_suffices(prefix):
    """The loader refuses a file that lists a newer version, whether or not a symbol uses it."""
    for path in [prefix / "bin/moldau", *prefix.glob("lib/moldau/**/*.so*")]:
        needs = output("readelf", "--wide", "--version-info", path).partition("Version needs")[2]
        for version in re.findall(r"Name: GLIBC_(\S+)", needs):
            assert re.fullmatch(r"[\d.]+", version) and int(version.split(".")[1]) <= 34, (path, version)
        # libgcc_s is the system's, and the oldest systems with that glibc have GCC 11.
        assert all(int(major) <= 11 for major in re.findall(r"Name: GCC_(\d+)", needs)), path
