"""The components bucket and restore, and the chart's values for them: as they are rendered, and in containers."""

import base64
import contextlib
import json
import os

import pytest

from tests.deploy.kubelet import StatefulSet
from tests.deploy.manifests import DEPLOY, comparable, helm, kustomize, objects, overlay, validate
from tests.deploy.podman import podman_or_skip
from tests.harness.paths import BINARY, ROOT
from tests.harness.waiting import wait_until

COMPONENTS = DEPLOY / "kustomize/components"
DEDICATED = DEPLOY / "kustomize/overlays/dedicated-controllers"
BUCKET = ["bucket.url=s3://b/new"]
RESTORE = [*BUCKET, "restore.from=s3://b/old", "restore.backup=41"]
RESTORE_OPTIONS = ["KAFKA_BUCKET_URL=s3://b/new", "RESTORE_FROM=s3://b/old", "RESTORE_BACKUP=41",
                   "RESTORE_BROKERS=0,1,2"]


def render(folder, components, options, **more):
    folder.mkdir(exist_ok=True)
    return kustomize(overlay(folder, *(COMPONENTS / name for name in components), **more,
                             configMapGenerator=[{"name": "moldau", "behavior": "merge", "literals": options}]))


def pod_of(text, name="moldau"):
    return objects(text)["StatefulSet", name]["spec"]["template"]["spec"]


@pytest.mark.parametrize("values, components, options", [
    (BUCKET, ["bucket"], ["KAFKA_BUCKET_URL=s3://b/new"]),
    ([*BUCKET, "bucket.endpoint=https://minio:9000", "bucket.region=eu-west-1"], ["bucket"],
     ["KAFKA_BUCKET_URL=s3://b/new", "KAFKA_BUCKET_ENDPOINT=https://minio:9000", "KAFKA_BUCKET_REGION=eu-west-1"]),
    (RESTORE, ["bucket", "restore"], RESTORE_OPTIONS),
    ([*RESTORE, "tls.secret=moldau-tls", "external.type=NodePort", "schemaRegistry=true"],
     ["bucket", "tls", "external-nodeport", "schema-registry", "restore"], RESTORE_OPTIONS),
], ids=["bucket", "endpoint", "restore", "secured restore"])
def test_the_chart_gives_the_same(values, components, options, tmp_path):
    assert comparable(helm(*values)) == comparable(render(tmp_path, components, options))


@pytest.mark.parametrize("values, why", [
    (["bucket.url=my-bucket"], "url"),
    ([*BUCKET, "bucket.keySecret="], "scheduled backups need"),
    ([*BUCKET, "bucket.keySecret=", "bucket.backupIntervalMs=0", r"config.backup\.interval\.ms=1"],
     "scheduled backups need"),
    ([r"config.backup\.interval\.ms=1000"], "scheduled backups need"),
    ([*RESTORE, "restore.from=s3://b/new/"], "restore.from equals bucket.url"),
    ([*RESTORE, r"config.bucket\.url=s3://b/old"], "restore.from equals bucket.url"),
    ([*RESTORE, "restore.backup=0"], "needs restore.backup"),
    ([*RESTORE, "restore.backup=latest"], "backup"),
    ([*RESTORE, "restore.from="], "needs restore.from"),
    ([*RESTORE, "bucket.url="], "needs a new bucket.url"),
    ([*RESTORE, "bucket.keySecret=", "bucket.backupIntervalMs=0"], "the old cluster's key"),
    ([*RESTORE, r"config.cluster\.id=old"], "remove cluster.id"),
    ([*RESTORE, "pod.initContainers[0].name=restore"], "pod.initContainers"),
])
def test_the_chart_rejects_contradictions(values, why):
    with pytest.raises(AssertionError, match=f"(?s)Error.*{why}"):
        helm(*values)


def test_the_chart_restores_to_all_its_pods_from_a_values_file(tmp_path):
    file = tmp_path / "values.yaml"
    file.write_text("{replicas: 5, restore: {from: 's3://b/old', backup: 1000000},\n"
                    " bucket: {url: 's3://b/new', backupIntervalMs: 86400000}}\n", encoding="utf-8")
    options = objects(helm(file=file))["ConfigMap", "moldau"]["data"]
    assert (options["RESTORE_BROKERS"], options["RESTORE_BACKUP"], options["KAFKA_BACKUP_INTERVAL_MS"]) == (
        "0,1,2,3,4", "1000000", "86400000")


def test_the_backups_store_has_options_and_credentials_of_its_own(tmp_path):
    text = helm(*RESTORE, "restore.acceptGaps=true", "restore.secret=old", r"restore.options.bucket\.region=eu-west-1")
    validate(tmp_path, {"chart": text})
    pod = pod_of(text)
    restore, = pod["initContainers"]
    assert {"--accept-gaps", "--from-set=bucket.region=eu-west-1",
            "--from-set=bucket.credentials.file=/etc/moldau/restore/credentials"} <= set(restore["args"])
    for container in (restore, pod["containers"][0]):
        assert "/etc/moldau/restore" in [mount["mountPath"] for mount in container["volumeMounts"]]


def test_web_identity_without_a_key_needs_no_secret(tmp_path):
    text = helm(*BUCKET, "bucket.roleArn=arn:aws:iam::111122223333:role/moldau", "bucket.keySecret=",
                "bucket.backupIntervalMs=0")
    validate(tmp_path, {"chart": text})
    assert "secretName" not in text and "KAFKA_BUCKET_KEY_FILE" not in text
    options, pod = objects(text)["ConfigMap", "moldau"]["data"], pod_of(text)
    assert options["KAFKA_BUCKET_CREDENTIALS"] == "web-identity"
    mount, = (one for one in pod["containers"][0]["volumeMounts"] if one["name"] == "bucket")
    (token,), = (one["projected"]["sources"] for one in pod["volumes"] if one["name"] == "bucket")
    assert options["AWS_WEB_IDENTITY_TOKEN_FILE"] == f"{mount['mountPath']}/{token['serviceAccountToken']['path']}"


def test_controllers_get_the_secrets_only_to_restore(tmp_path):
    assert "bucket" not in str(pod_of(render(tmp_path / "a", ["bucket"], [], base=DEDICATED), "moldau-controller"))
    text = render(tmp_path / "b", ["bucket", "restore"], RESTORE_OPTIONS, base=DEDICATED)
    validate(tmp_path, {"restore": text})
    pod = pod_of(text, "moldau-controller")
    assert "bucket" not in str(pod["containers"]) and "bucket-key" in str(pod["initContainers"])


def test_no_policy_limits_the_connections_to_the_store():
    assert objects(helm(*RESTORE))["NetworkPolicy", "moldau"]["spec"]["policyTypes"] == ["Ingress"]


class Deployment:
    """The manifests' pods in containers. Their buckets are folders in a volume that all pods mount."""

    def __init__(self, podman, folder, base):
        self.podman, self.folder, self.base = podman, folder, base
        for secret, entry, text in (("moldau-bucket", "credentials", "aws_access_key_id=a\naws_secret_access_key=b\n"),
                                    ("moldau-bucket-key", "key", base64.b64encode(b"k" * 32).decode())):
            (folder / "secrets" / secret).mkdir(parents=True)
            (folder / "secrets" / secret / entry).write_text(text, encoding="ascii")

    def start(self, bucket, components, options):
        (self.folder / "buckets" / bucket).mkdir(parents=True)
        os.chown(self.folder / "buckets" / bucket, 10001, 10001)
        found = objects(render(self.folder / bucket, components, [f"KAFKA_BUCKET_URL=/buckets/{bucket}", *options],
                               base=self.base))
        self.sets = {name: StatefulSet(self.podman, found, wait_until, name, self.folder / "secrets")
                     for kind, name in found if kind == "StatefulSet"}
        for pods in self.sets.values():
            pods.pod["volumes"].append({"name": "buckets", "hostPath": {"path": self.folder / "buckets"}})
            for container in [pods.container, *pods.pod.get("initContainers", [])]:
                container["volumeMounts"].append({"name": "buckets", "mountPath": "/buckets"})
            self.podman("tag", "moldau", pods.container["image"])
            pods.create()
        for pods in self.sets.values():
            pods.wait_until_ready()

    def shell(self, command):
        return self.podman("exec", "moldau-0", "bash", "-c", command)


@pytest.fixture(scope="module")
def podman(tmp_path_factory):
    with contextlib.closing(podman_or_skip(tmp_path_factory.mktemp("podman"))) as podman:
        podman.inside(ROOT / "dev", "image", "--program", BINARY)
        yield podman


@pytest.fixture(params=[DEPLOY / "kustomize/base", DEDICATED], ids=lambda path: path.name)
def deployment(request, podman, tmp_path):
    yield Deployment(podman, tmp_path, request.param)
    for name in podman("ps", "--all", "--format", "{{.Names}}").split():
        print(name, podman.inside("sh", "-c", f"podman logs --tail 30 {name} 2>&1"), sep="\n")
    podman("rm", "--all", "--force", "--time", 0)
    podman("volume", "rm", "--all")


def test_blank_pods_restore_a_backup_once(deployment):
    deployment.start("old", ["bucket"], ["KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS=500", "MOLDAU_BACKUP_INTERVAL_MS=1000"])
    wait_until(lambda: len(json.loads(deployment.shell("moldau backup list -o json"))) > 1, "the schedule applies")
    deployment.shell("moldau topic create events -p 1 -c remote.storage.enable=true -c local.retention.ms=1 && "
                     "seq 1000 | moldau produce events")
    wait_until(lambda: any(deployment.folder.glob("buckets/old/topics/*/*")), "a segment is uploaded")
    backup = json.loads(deployment.shell("moldau backup create -o json"))["id"]
    for pods in deployment.sets.values():
        pods.destroy()

    deployment.start("new", ["bucket", "restore"],
                     ["RESTORE_FROM=/buckets/old", f"RESTORE_BACKUP={backup}", "RESTORE_BROKERS=0,1,2"])
    for pods in deployment.sets.values():
        assert all("restored node" in text for text in pods.init_output.values()), pods.init_output
    deployment.shell("seq 1001 1010 | moldau produce events")

    brokers = deployment.sets["moldau"]
    brokers.destroy("moldau-1")
    brokers.start()
    assert "nothing to restore" in brokers.init_output["moldau-1"]
    assert deployment.shell("moldau consume events --exit").split() == [str(n) for n in range(1, 1011)]
