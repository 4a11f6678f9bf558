"""A Prometheus for tests."""

import json
import math
import pathlib
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from typing import Any

import yaml

from tests.deploy.manifests import DEPLOY
from tests.harness.ports import free_port


class Prometheus:
    """Debian's Prometheus on a free port, scraping every second."""

    def __init__(self, folder: pathlib.Path, job: dict[str, Any]) -> None:
        """`job`: a scrape_config without its name."""
        self.port = free_port()
        config = {"global": {"scrape_interval": "1s"},
                  "rule_files": [str(DEPLOY / "monitoring/alerts.yaml")],
                  "scrape_configs": [{"job_name": "moldau", **job}]}
        (folder / "prometheus.yml").write_text(yaml.safe_dump(config), encoding="utf-8")
        self.log = (folder / "prometheus.log").open("wb")
        self.process = subprocess.Popen(
            ["prometheus", f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/data",
             f"--web.listen-address=127.0.0.1:{self.port}"], stdout=self.log, stderr=self.log)

    def get(self, endpoint: str, **parameters: str) -> Any:
        url = f"http://127.0.0.1:{self.port}/api/v1/{endpoint}?{urllib.parse.urlencode(parameters)}"
        try:
            with urllib.request.urlopen(url, timeout=30) as response:
                return json.load(response)["data"]
        except urllib.error.HTTPError as error:
            if error.code == 503:
                return None  # it is still starting
            raise AssertionError(f"{parameters}: {error.read().decode()}") from error
        except OSError:
            return None  # it is not listening yet

    def values(self, query: str) -> list[float]:
        """The query's values, without NaNs."""
        samples = [float(sample["value"][1]) for sample in self.get("query", query=query)["result"]]
        return [value for value in samples if not math.isnan(value)]

    def close(self) -> None:
        self.process.terminate()
        self.process.wait()
        self.log.close()
