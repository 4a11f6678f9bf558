"""Profiles: they select a command's cluster, and don't leak their secrets."""

import pathlib
import re

import pytest

from tests.harness.command import ERROR, OK, USAGE, moldau
from tests.harness.local import Cluster
from tests.support.skips import require_namespaces

NOWHERE = "localhost:1"


@pytest.fixture(scope="module")
def secured(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("secured") / "cluster", secure=True)
    cluster.start()
    cluster("topic", "create", "only-in-secured")
    yield cluster
    cluster.close()


@pytest.fixture
def user(tmp_path, secured):
    """Runs commands as a user whose current profile, prod, is the secured cluster."""
    def run(*arguments, code=OK, env=None, **options):
        result = moldau(*arguments, env={"XDG_CONFIG_HOME": str(tmp_path), **(env or {})}, **options)
        assert result.code == code, result
        return result

    run("profile", "create", "prod", "-b", secured.address(), *secured.login, "--use")
    return run


def password_of(secured):
    return re.search('password="([^"]+)"', (secured.folder / "client.properties").read_text(encoding="utf-8"))[1]


def test_create_use_and_delete(user, running, secured):
    assert "only-in-secured" in user("topic", "list").out
    user("produce", "only-in-secured", stdin="one\n")
    assert user("consume", "only-in-secured", "-n", 1).out == "one\n"
    user("profile", "create", "dev", "-b", running.address())
    assert [(row["profile"], row["current"], row["protocol"]) for row in user("profile", "list", "-o", "json").json] \
        == [("dev", False, "PLAINTEXT"), ("prod", True, "SASL_SSL")]
    assert "--replace" in user("profile", "create", "dev", "-b", NOWHERE, code=ERROR).err
    user("profile", "use", "dev")
    assert "only-in-secured" not in user("topic", "list").out
    assert "there are: dev, prod" in user("profile", "use", "prd", code=ERROR).err
    user("profile", "delete", "dev")
    assert "no profile is in use" in user("profile", "show", code=ERROR).err
    assert "there is no profile 'dev'" in user("topic", "list", env={"MOLDAU_PROFILE": "dev"}, code=ERROR).err


def test_flags_win_over_variables_and_those_over_the_current_profile(user, running, secured):
    def is_secured(*arguments, **variables):
        return "only-in-secured" in user("topic", "list", *arguments, env=variables).out

    user("profile", "create", "dev", "-b", running.address())
    # With prod's settings, these would fail: the other cluster has no TLS.
    assert not is_secured("-b", running.address())
    assert not is_secured("-b", running.address(), MOLDAU_PROFILE="prod")
    assert not is_secured(MOLDAU_BROKERS=running.address())
    user("cluster", "features", "-b", running.address(), "upgrade", "--dry-run")
    assert not is_secured(MOLDAU_PROFILE="dev")
    assert is_secured("--profile", "prod", MOLDAU_PROFILE="dev", MOLDAU_BROKERS=NOWHERE, MOLDAU_COMMAND_CONFIG="none")
    assert NOWHERE in user("topic", "list", "--profile", "prod", "-b", NOWHERE, code=ERROR).err
    both = {"MOLDAU_PROFILE": "prod", "MOLDAU_BROKERS": running.address()}
    assert "both MOLDAU_PROFILE and MOLDAU_BROKERS" in user("topic", "list", env=both, code=USAGE).err
    user("topic", "list", "--profile", "", code=USAGE)


def test_lab_and_local_ignore_the_current_profile(user, cluster, tmp_path):
    require_namespaces()

    def is_read(*command, **variables):
        offline = ["unshare", "--map-root-user", "--net"]  # so that nothing listens at the default address
        result = moldau(*command, "--timeout", 0.1, under=offline, env={"XDG_CONFIG_HOME": str(tmp_path), **variables})
        return "has no bootstrap.servers" in result.err

    pathlib.Path(user("profile", "show", "-o", "json").json["file"]).write_text("", encoding="ascii")
    steady = ["lab", "steady", "probe", "--seconds", 1]
    assert is_read("topic", "list") and is_read(*steady, "--profile", "prod")
    assert not is_read(*steady) and not is_read(*steady, MOLDAU_PROFILE="prod")
    assert not is_read("broker", "drain", "--self")
    started = cluster.start(env={"XDG_CONFIG_HOME": str(tmp_path), "MOLDAU_PROFILE": "prod"})
    assert "Commands without -b go to the profile prod" in started.out


def test_secrets_are_neither_shown_nor_readable_by_others(user, secured):
    password = password_of(secured)
    settings = ["--set=security.protocol=SASL_SSL", "--set=ssl.ca.location=ca.pem", "--set=sasl.username=admin",
                "--set=sasl.mechanism=SCRAM-SHA-256", "-b", secured.address()]
    user("profile", "create", "asked", *settings, "--ask-password", stdin=f"{password}\n", cwd=secured.folder)
    user("profile", "create", "bare", *settings, cwd=secured.folder)
    assert "admin" in user("user", "list", "--profile", "asked").out, "from another folder than that of ca.pem"
    user("user", "list", "--profile", "bare", env={"MOLDAU_SASL_PASSWORD": password})
    for name in ("prod", "asked"):
        shown = user("profile", "show", name, "-o", "json")
        assert "[hidden]" in shown.out and password not in shown.out + user("profile", "show", name).out
        assert pathlib.Path(shown.json["file"]).stat().st_mode & 0o777 == 0o600
    refused = user("profile", "create", "other", *settings, "--set", f"sasl.password={password}", code=USAGE)
    assert "--ask-password" in refused.err and password not in refused.err


@pytest.mark.parametrize("arguments, message", [
    (["../up", "-b", NOWHERE], "can't be the name of a profile"),
    (["none", "-b", NOWHERE], "'none' is reserved"),
    (["a"], "has no addresses"),
    (["a", "-b", "localhost:http"], "the port must be a number"),
    (["a", "-b", NOWHERE, "--set", "security.protocol=TLS"], "is unknown"),
    (["a", "-b", NOWHERE, "--set", "securty.protocol=SSL"], "only security.protocol"),
])
def test_a_wrong_profile_is_not_saved(user, arguments, message):
    assert message in user("profile", "create", *arguments, code=USAGE).err
    assert len(user("profile", "list", "-o", "json").json) == 1
