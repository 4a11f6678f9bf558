"""The tarball, without privileges, in a folder with a blank, and called through a symbolic link."""

import re
import shutil

import pytest

from tests.artifacts.dist import assert_glibc_2_34_suffices, assert_licences, unpack
from tests.artifacts.roots import FAILOVER, LAB, SYSTEMS, empty_root
from tests.harness.paths import ROOT

PREFIX = "opt/my programs"


@pytest.fixture(scope="module", params=SYSTEMS)
def root(request):
    with empty_root(request.param) as root:
        unpack("amd64", root.path / PREFIX)
        (root.path / "usr/local/bin/moldau").symlink_to(f"/{PREFIX}/bin/moldau")
        yield root


def test_licences(root):
    assert_licences(root.path / PREFIX)


def test_glibc_2_34_suffices(root):
    assert_glibc_2_34_suffices(root.path / PREFIX)


def test_failover(root):
    root.run(FAILOVER)


def test_the_lab_finds_its_shims(root):
    root.run(LAB)


def test_only_glibc_and_libgcc_are_loaded_from_the_system(root):
    plugins = root.path / "usr/lib/x86_64-linux-gnu/sasl2"
    plugins.mkdir()
    shutil.copy(root.path / PREFIX / "lib/moldau/libz.so.1", plugins / "libplugin.so")
    trace = root.run("""moldau local start --detach --brokers 1 --timeout 60
                        echo hello | LD_DEBUG=files moldau produce greetings 2>&1""")
    loaded = re.findall(r"calling init: (.*)/(.*?)\.so", trace)
    assert {name for folder, name in loaded if PREFIX not in folder} - {"libdl", "libpthread", "librt"} == {
        "ld-linux-x86-64", "libc", "libgcc_s", "libm", "libresolv"}


def test_a_key_store_with_legacy_ciphers(root):
    shutil.rmtree(root.path / "usr/lib/x86_64-linux-gnu/ossl-modules", ignore_errors=True)
    shutil.copy(ROOT / "common/security/identity/testdata/legacy.p12", root.path / "opt")
    root.run("""
        check() {
            moldau config check --set listeners=SSL://localhost:9092 --set ssl.keystore.type=PKCS12 \\
                --set ssl.keystore.location=/opt/legacy.p12 --set ssl.keystore.password=store-secret
        }
        check
        if OPENSSL_MODULES=/nonexistent check; then exit 1; fi""")


def test_authorities_where_fedora_has_them(root):
    """The three commands use Moldau's own Kafka client, librdkafka and libcurl."""
    root.run("rm -rf /etc/ssl /usr/lib/ssl; install -d -o nobody /etc/pki/ca-trust/extracted/pem", user="root")
    root.run("""
        moldau local start --secure --detach --brokers 1 --dir secured --timeout 60
        grep -vE 'truststore|ssl.ca' secured/client.properties >client.properties
        export MOLDAU_BROKERS=localhost:9092 MOLDAU_COMMAND_CONFIG=client.properties
        if moldau topic list --timeout 2 || moldau schema list --registry https://localhost:8081 --timeout 2; then
            exit 1
        fi
        cp secured/ca.pem /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem
        moldau topic create greetings
        echo hello | moldau produce greetings
        moldau schema list --registry https://localhost:8081""")


@pytest.mark.parametrize("system", SYSTEMS)
def test_the_runbook_installs_a_service(system):
    """systemd does not run in the root, but its tools resolve the unit, its program and its user."""
    page = (ROOT / "docs/runbooks/three-machines.md").read_text(encoding="utf-8")
    commands = re.findall(r"^    ((?:tar|systemd-sysusers|mkdir|cp|moldau config) .*)", page, re.MULTILINE)
    with empty_root(system) as root:
        root.install("systemd")
        root.run("\n".join(["cd /dist", *commands[:-1], "id moldau", "systemd-analyze verify moldau@node.service",
                            "systemctl enable moldau@node",
                            f"unshare --uts sh -c 'hostname moldau-0 && {commands[-1]}'"]), user="root")
