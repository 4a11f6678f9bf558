"""The Job that runs `moldau apply`, as the chart and the components render it."""

import pathlib
from typing import Any

import pytest
import yaml

from tests.deploy.kubelet import expand
from tests.deploy.manifests import DEPLOY, comparable, documents, helm, kustomize, overlay, validate
from tests.harness.command import OK, moldau

FILE = "topics:\n  - {name: no, config: {flush.ms: 9223372036854775807}}\n"


def render(folder: pathlib.Path, *components: str, text: str = FILE, base: str = "base") -> str:
    folder.mkdir(exist_ok=True)
    (folder / "shop.yaml").write_text(text, encoding="utf-8")
    return str(kustomize(overlay(folder, *(DEPLOY / "kustomize/components" / name for name in components),
                                 base=DEPLOY / "kustomize" / base,
                                 configMapGenerator=[{"name": "moldau-apply", "files": ["shop.yaml"]}])))


def chart(folder: pathlib.Path, *values: str) -> str:
    (folder / "values.yaml").write_text(yaml.safe_dump({"apply": {"files": {"shop.yaml": FILE}}}), encoding="utf-8")
    return str(helm(*values, file=folder / "values.yaml"))


def job_of(text: str) -> Any:
    job, = (one for one in documents(text) if one["kind"] == "Job")
    return job


@pytest.mark.parametrize("components", [["apply"], ["tls", "apply-tls"], ["apply-tls", "tls"]], ids="+".join)
def test_the_chart_gives_the_same(components: list[str], tmp_path: pathlib.Path) -> None:
    text = render(tmp_path, *components)
    found = comparable(text)
    assert comparable(chart(tmp_path, "tls.secret=" + ("moldau-tls" if "tls" in components else ""))) == found
    template = job_of(text)["spec"]["template"]
    assert not found["Service", "moldau-nodes"]["spec"]["selector"].items() <= template["metadata"]["labels"].items()
    for container in template["spec"]["initContainers"] + template["spec"]["containers"]:
        variables: dict[str, str] = {}
        for one in container["env"]:
            variables[one["name"]] = expand(one.get("value", "shop"), variables)
        assert variables["MOLDAU_BROKERS"] == f"moldau.shop:{found['Service', 'moldau']['spec']['ports'][0]['port']}"
        assert moldau("__parse", *container["args"]).code == OK


def test_changed_files_start_a_new_job_and_restart_no_node(tmp_path: pathlib.Path) -> None:
    before, after = render(tmp_path / "a", "apply"), render(tmp_path / "b", "apply", text="topics: []")
    assert job_of(before)["metadata"]["name"] != job_of(after)["metadata"]["name"]
    assert {one["kind"] for one in documents(after) if one not in documents(before)} == {"ConfigMap", "Job"}


def test_the_job_follows_the_image_and_size_of_its_base(tmp_path: pathlib.Path) -> None:
    assert "--brokers=1" in str(job_of(render(tmp_path / "a", "apply", base="overlays/dev-single")))
    assert str(job_of(render(tmp_path / "b", "apply", base="overlays/prod"))).count("registry.example.com") == 2


def test_the_chart_passes_its_values_to_the_job(tmp_path: pathlib.Path) -> None:
    text = chart(tmp_path, "apply.args={--prune=acls,--yes}", "apply.passwordSecret=mine", "image.pullSecrets={a}",
                 "pod.nodeSelector.pool=kafka")
    validate(tmp_path, {"chart": text})
    pod = job_of(text)["spec"]["template"]["spec"]
    assert pod["containers"][0]["args"][-2:] == ["--prune=acls", "--yes"]
    assert (pod["imagePullSecrets"], pod["nodeSelector"]) == ([{"name": "a"}], {"pool": "kafka"})
    assert pod["volumes"][1]["secret"]["secretName"] == "mine"
    with pytest.raises(AssertionError, match="shop"):
        helm("apply.files.shop=a name without an extension")
