"""A StatefulSet's pods as containers: started, probed, stopped and updated by what the manifest says, as a
kubelet and the controller of StatefulSets would do it, on one machine."""

import json
import re
import urllib.request

NETWORK = "moldau"
NAMESPACE = "moldau"


class StatefulSet:
    def __init__(self, podman, found, wait_until):
        self.podman, self.found, self.wait_until = podman, found, wait_until
        self.spec = found["StatefulSet", "moldau"]["spec"]
        self.pod = self.spec["template"]["spec"]
        self.container, = self.pod["containers"]
        self.ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        self.pods = {}  # name → (container, address)
        podman("network", "create", "--disable-dns", NETWORK)

    def start(self):
        """All at once, as podManagementPolicy: Parallel has it."""
        assert self.spec["podManagementPolicy"] == "Parallel"
        for ordinal in range(self.spec["replicas"]):
            self._start(f"moldau-{ordinal}")
        for name in self.pods:
            self._wait_until_ready(name)

    def update(self):
        """One pod after the other from the last on; the next when the one before is ready."""
        for ordinal in reversed(range(self.spec["replicas"])):
            name = f"moldau-{ordinal}"
            self.podman("exec", name, *self.container["lifecycle"]["preStop"]["exec"]["command"])
            self.podman("stop", "--time", self.pod["terminationGracePeriodSeconds"], name)
            self.podman("rm", name)
            self._start(name)
            self._wait_until_ready(name)

    def started(self):
        """The containers that there are."""
        return {container for container, _ in self.pods.values()}

    def ask(self, name, path):
        """What a pod answers on its HTTP port, as JSON."""
        return json.loads(self._get(name, path, "http"))

    def _environment(self, name):
        fields = {"metadata.namespace": NAMESPACE, "metadata.name": name}
        defined = {}
        for one in self.container["env"]:
            if "value" in one:
                value = re.sub(r"\$\((\w+)\)", lambda found: defined[found[1]], one["value"])
            elif one["valueFrom"].get("secretKeyRef", {}).get("optional"):
                continue
            else:
                value = fields[one["valueFrom"]["fieldRef"]["fieldPath"]]
            defined[one["name"]] = value
        config = {}
        for source in self.container["envFrom"]:
            config |= self.found["ConfigMap", source["configMapRef"]["name"]]["data"]
        return config | defined

    def _start(self, name):
        context, pod_context = self.container["securityContext"], self.pod["securityContext"]
        assert context["readOnlyRootFilesystem"] and context["capabilities"] == {"drop": ["ALL"]}
        volumes = [f"--tmpfs={mount['mountPath']}" if mount["name"] == "tmp" else
                   f"--volume={mount['name']}-{name}:{mount['mountPath']}"
                   for mount in self.container["volumeMounts"]]
        container = self.podman(
            "run", "--detach", "--name", name, "--hostname", name, "--network", NETWORK,
            "--user", f"{pod_context['runAsUser']}:{pod_context['runAsGroup']}", "--read-only",
            "--cap-drop=ALL", "--security-opt=no-new-privileges", *volumes,
            *(f"--env={key}={value}" for key, value in self._environment(name).items()),
            self.container["image"]).strip()
        address = self.podman("inspect", "--format",
                              "{{.NetworkSettings.Networks.%s.IPAddress}}" % NETWORK, name).strip()
        service = f"{name}.{self.spec['serviceName']}"
        self.podman.name(address, service, f"{service}.{NAMESPACE}.svc")
        self.pods[name] = container, address

    def _wait_until_ready(self, name):
        for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
            self.wait_until(lambda p=probe: self._succeeds(name, p), f"{probe} of {name}")

    def _succeeds(self, name, probe):
        what = self.container[probe]["httpGet"]
        try:
            self._get(name, what["path"], what["port"])
        except OSError:  # HTTPError is one
            return False
        return True

    def _get(self, name, path, port):
        return self.podman.call(get, f"http://{self.pods[name][1]}:{self.ports[port]}{path}")


def get(url):
    with urllib.request.urlopen(url, timeout=2) as answer:
        return answer.read()
