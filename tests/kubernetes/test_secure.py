"""The tls component, set up as described in docs/runbooks/kubernetes.md."""

import base64
import http.client
import json
import ssl
import urllib.request

import pytest

from tests.deploy.manifests import objects
from tests.harness.paths import BINARY
from tests.harness.waiting import wait_until
from tests.kubernetes.clients import bootstrap, clients, watcher
from tests.kubernetes.deployed import (
    BASE,
    PODS,
    deploy,
    kubectl,
    moldau,
    output,
    overlay,
    pod,
    removed_in_the_end,
    roll_out,
)
from tests.kubernetes.scrape import schemes_that_are_up, scraping

PORT = 9093
HOSTS = ["moldau.moldau", "*.moldau-nodes.moldau.svc", *(f"{name}.moldau-nodes" for name in PODS), "localhost",
         "127.0.0.1"]
PASSWORD = "of the first user"
CLIENT = """security.protocol=SASL_SSL
ssl.ca.location={authority}
sasl.mechanism=SCRAM-SHA-256
sasl.username={user}
sasl.password={password}
"""
# The component as it was up to 0.2.0.
WITHOUT_HTTPS = {"template": {
    "metadata": {"annotations": {"prometheus.io/scheme": None}},
    "spec": {"containers": [{
        "name": "moldau", "env": [{"name": "MOLDAU_HTTP_LISTENER", "$patch": "delete"}],
        **{f"{probe}Probe": {"httpGet": {"scheme": "HTTP"}} for probe in ("startup", "liveness", "readiness")}}]}}}


def put_secret(folder, name, **files):
    """Creates or replaces a secret."""
    text = kubectl("create", "secret", "generic", name, "--dry-run=client", "--output=yaml",
                   *(f"--from-file={key.replace('_', '.')}={path}" for key, path in files.items()))
    manifest = folder / f"{name}.yaml"
    manifest.write_text(text, encoding="utf-8")
    kubectl("apply", "-f", manifest)


def issue_certificates(folder):
    """Issues new keys from the same certificate authority."""
    keys = folder / "keys"
    output(BINARY, "certificate", "make", "moldau-node", "--dir", keys, *(f"--host={host}" for host in HOSTS))
    node_pem = keys / "moldau-node.pem"
    put_secret(folder, "moldau-tls", ca_crt=keys / "ca.pem", tls_key=node_pem, tls_crt=node_pem)


def client_settings(folder, user, password):
    """Writes the properties for a client outside the cluster."""
    path = folder / f"{user}.properties"
    path.write_text(CLIENT.format(authority=folder / "keys/ca.pem", user=user, password=password), encoding="ascii")
    return path


def tls_context(folder):
    return ssl.create_default_context(cafile=folder / "keys/ca.pem")


@pytest.fixture(scope="module")
def secured(tmp_path_factory):
    folder = tmp_path_factory.mktemp("secured")
    users, client = folder / "initial.users", folder / "client.properties"
    users.write_text(f"admin={PASSWORD}\n", encoding="ascii")
    client.write_text(CLIENT.format(authority="/etc/moldau/tls/ca.crt", user="admin", password=PASSWORD),
                      encoding="ascii")
    with removed_in_the_end():
        kubectl("apply", "-f", BASE / "namespace.yaml")
        issue_certificates(folder)
        put_secret(folder, "moldau-users", initial_users=users, client_properties=client)
        deploy(overlay(folder, resources=["base"], components=["components/tls"]))
        yield folder


def test_clients_are_limited_by_their_acls(secured):
    assert "3/3 brokers" in moldau("cluster", "status")
    moldau("topic", "create", "orders")
    billing = client_settings(secured, "billing", moldau("user", "create", "billing", "--generate").split()[-1])
    describe = (BINARY, "topic", "describe", "orders", "-b", bootstrap(PORT))
    output(*describe, code=1)
    output(*describe, "--command-config", billing, code=1)
    moldau("acl", "allow", "billing", "--operation", "describe", "--operation", "describe-configs", "--topic", "orders")
    wait_until(lambda: "LEADER" in output(*describe, "--command-config", billing, code=None), "it may")


def test_the_service_leads_to_a_broker(secured):
    """The service's address is reachable only from Kubernetes nodes and pods."""
    assert "moldau-0.moldau-nodes.moldau.svc" in moldau("broker", "list", "-b", f"moldau.moldau:{PORT}")


@pytest.mark.parametrize("name", PODS)
def test_the_http_port_speaks_only_tls_and_the_probes_pass(secured, name):
    address = f"{name}.moldau-nodes:9644"
    with urllib.request.urlopen(f"https://{address}/metrics", timeout=60, context=tls_context(secured)) as response:
        assert b"moldau_broker_state" in response.read()
    with pytest.raises((ConnectionError, http.client.BadStatusLine)):
        urllib.request.urlopen(f"http://{address}/metrics", timeout=60)
    status, = pod(name)["status"]["containerStatuses"]
    assert (status["started"], status["ready"], status["restartCount"]) == (True, True, 0)


def test_a_restart_of_all_keeps_each_partition_at_min_isr(secured, tmp_path):
    login = client_settings(secured, "admin", PASSWORD)
    header = base64.b64encode(f"admin:{PASSWORD}".encode()).decode()
    with (clients(tmp_path, "--command-config", login, port=PORT),
          watcher(tls_context(secured), Authorization=f"Basic {header}") as seen):
        kubectl("rollout", "restart", "statefulset/moldau")
        roll_out()
    seen.check()


def test_a_renewed_certificate_is_loaded_without_a_restart(secured):
    def served_certificate():
        return ssl.get_server_certificate(("moldau-0.moldau-nodes", PORT))

    def pod_identity():
        described = pod("moldau-0")
        container, = described["status"]["containerStatuses"]
        return described["metadata"]["uid"], container["restartCount"]

    before = served_certificate(), pod_identity()
    issue_certificates(secured)
    # Kubernetes updates a pod's mounted secrets within about a minute, or immediately if the pod itself changes.
    kubectl("annotate", "pod", "moldau-0", "renewed=yes")
    wait_until(lambda: served_certificate() != before[0], "it shows the new one")
    assert pod_identity() == before[1]


def test_prometheus_scrapes_every_pod_while_the_http_port_changes_to_tls(secured, tmp_path):
    def apply(*changes):
        patches = [{"target": {"kind": "StatefulSet"}, "patch": json.dumps(
            {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "moldau"}, "spec": change})}
            for change in changes]
        deploy(overlay(tmp_path, resources=["base"], components=["components/tls"], patches=patches))

    def wait_until_scraped(*schemes):
        wait_until(lambda: schemes_that_are_up(prometheus) == list(schemes), f"pods are scraped by {schemes}")

    monitored = overlay(tmp_path, resources=["base"], components=["components/monitoring", "components/tls"])
    monitor = objects(output("kubectl", "kustomize", monitored))["ServiceMonitor", "moldau"]
    with scraping(monitor, tmp_path) as prometheus:
        apply(WITHOUT_HTTPS)
        wait_until_scraped("http", "http", "http")
        apply({"updateStrategy": {"rollingUpdate": {"partition": 2}}})
        wait_until_scraped("http", "http", "https")
        apply({"updateStrategy": {"rollingUpdate": {"partition": 0}}})
        wait_until_scraped("https", "https", "https")
