"""A Prometheus that discovers and scrapes the pods according to a ServiceMonitor, in place of the operator."""

import base64
import contextlib
import os
import pathlib
from collections.abc import Iterator
from typing import Any

from tests.deploy.prometheus import Prometheus
from tests.kubernetes.deployed import kubectl


def job_of(monitor: dict[str, Any], folder: pathlib.Path) -> dict[str, Any]:
    endpoint, = monitor["spec"]["endpoints"]
    tls = endpoint["tlsConfig"]
    secret = tls["ca"]["secret"]
    template = '{{index .data "' + secret["key"] + '"}}'
    authority = folder / "authority.pem"
    encoded = kubectl("get", "secret", secret["name"], f"--output=go-template={template}")
    authority.write_bytes(base64.b64decode(encoded))
    selector = ",".join(f"{key}={value}" for key, value in monitor["spec"]["selector"]["matchLabels"].items())
    rules = [{"source_labels": ["__meta_kubernetes_endpoint_port_name"], "regex": endpoint["port"], "action": "keep"},
             *({"source_labels": rule["sourceLabels"], "regex": rule["regex"], "target_label": rule["targetLabel"],
                "action": rule["action"]} for rule in endpoint["relabelings"])]
    return {"kubernetes_sd_configs": [{"role": "endpoints", "kubeconfig_file": os.environ["KUBECONFIG"],
                                       "selectors": [{"role": "endpoints", "label": selector}]}],
            "relabel_configs": rules,
            "tls_config": {"ca_file": str(authority), "server_name": tls["serverName"],
                           "insecure_skip_verify": tls.get("insecureSkipVerify", False)}}


@contextlib.contextmanager
def scraping(monitor: dict[str, Any], folder: pathlib.Path) -> Iterator[Prometheus]:
    with contextlib.closing(Prometheus(folder, job_of(monitor, folder))) as prometheus:
        yield prometheus


def schemes_that_are_up(prometheus: Prometheus) -> list[str]:
    targets = (prometheus.get("targets") or {}).get("activeTargets", [])
    return sorted(target["scrapeUrl"].partition(":")[0] for target in targets if target["health"] == "up")
