"""What the tests beside a Kubernetes cluster share. cluster.py has started it, and set KUBECONFIG."""

import contextlib
import json
import shlex
import subprocess
import time

import yaml

from tests.harness.paths import ROOT

DEPLOY = ROOT / "deploy"
BASE = DEPLOY / "kustomize/base"
PODS = ["moldau-0", "moldau-1", "moldau-2"]
PATIENCE_SECONDS = 180  # ten times what it takes


def output(*command, code=0):
    """What it says, errors too. It must end with that code; None: whatever it is."""
    text = shlex.join(map(str, command))
    print(f"$ {text}", flush=True)
    began = time.monotonic()
    # Those that have a time-out of their own tell more of it.
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False,
                          timeout=PATIENCE_SECONDS + 30)
    print(f"  exit code {done.returncode} after {time.monotonic() - began:.1f} s", flush=True)
    told = done.stdout + done.stderr
    assert code in (None, done.returncode), f"{text}: exit code {done.returncode}\n{told}"
    return told


def kubectl(*arguments, **how):
    return output("kubectl", "--namespace=moldau", *arguments, **how)


def moldau(*arguments, **how):
    """The command line in a pod."""
    return kubectl("exec", "moldau-0", "--", "moldau", *arguments, **how)


def all_vote():
    members = json.loads(moldau("controller", "status", "-o", "json"))["members"]
    return {member["role"] for member in members} == {"leader", "voter"}


def pod(name):
    return json.loads(kubectl("get", "pod", name, "--output=json"))


def roll_out(name="moldau"):
    kubectl("rollout", "status", f"statefulset/{name}", f"--timeout={PATIENCE_SECONDS}s")


def overlay(folder, **content):
    """A folder whose kustomization has this. Paths are below deploy/kustomize; kustomize wants relative ones."""
    up = "../" * len(folder.parts[1:]) + str(DEPLOY / "kustomize").lstrip("/")
    for kind in ("resources", "components"):
        content[kind] = [f"{up}/{path}" for path in content.get(kind, [])]
    content["namespace"] = "moldau"
    (folder / "kustomization.yaml").write_text(yaml.safe_dump(content), encoding="ascii")
    return folder


def deploy(folder):
    kubectl("apply", "-k", folder)
    roll_out()


def wait_until_ready(name):
    for what in ("create", "condition=Ready"):
        kubectl("wait", f"--for={what}", f"pod/{name}", f"--timeout={PATIENCE_SECONDS}s")


def remove():
    """All of it, volume claims too. By force, as each pod would wait for others to take over."""
    kubectl("delete", "statefulset", "--all", "--cascade=orphan")
    kubectl("delete", "pods", "--all", "--force")
    kubectl("delete", "namespace", "moldau", "--ignore-not-found")


@contextlib.contextmanager
def removed_in_the_end():
    """What is deployed meanwhile. If that fails, it is told what there is."""
    try:
        yield
    except Exception:
        print_state()
        raise
    finally:
        remove()


def print_state():
    """What there is, and what pods said last, for who reads of a failure."""
    def show(*command):
        said = kubectl("--request-timeout=20s", *command, code=None)
        print(said, flush=True)
        return said

    with contextlib.suppress(subprocess.TimeoutExpired):
        show("get", "pods,persistentvolumeclaims", "--output=wide")
        show("get", "events", "--sort-by=.metadata.creationTimestamp")
        for name in show("get", "pods", "--output=name").split():
            if name.startswith("pod/"):
                show("logs", name, "--tail=80")
                show("logs", name, "--tail=80", "--previous")
