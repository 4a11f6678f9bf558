"""A StatefulSet's pods as containers: started, probed, stopped and updated by what the manifest says, as a
kubelet and the controller of StatefulSets would do it, on one machine."""

import json
import os
import re
import urllib.request

NETWORK = "moldau"
NAMESPACE = "moldau"


class StatefulSet:
    def __init__(self, podman, found, wait_until, name="moldau", secrets=None):
        """`secrets` is a folder with one folder for each secret."""
        self.podman, self.found, self.wait_until = podman, found, wait_until
        self.name, self.secrets = name, secrets
        self.spec = found["StatefulSet", name]["spec"]
        self.pod = self.spec["template"]["spec"]
        self.container, = self.pod["containers"]
        self.ports = {port["name"]: port["containerPort"] for port in self.container["ports"]}
        self.pods = {}  # name → (container, address)
        self.init_output = {}  # by the pod's name
        if NETWORK not in podman("network", "ls", "--quiet").split():
            podman("network", "create", "--disable-dns", NETWORK)

    def start(self):
        self.create()
        self.wait_until_ready()

    def create(self):
        """The missing pods, all at once, as podManagementPolicy: Parallel has it."""
        assert self.spec["podManagementPolicy"] == "Parallel"
        for ordinal in reversed(range(self.spec["replicas"])):  # the others must wait for the first voter
            if (name := f"{self.name}-{ordinal}") not in self.pods:
                self._start(name)

    def wait_until_ready(self):
        for name in self.pods:
            self._wait_until_ready(name)

    def destroy(self, *names):
        """Kills these pods, or all, and deletes their data."""
        for name in names or list(self.pods):
            self.podman("rm", "--force", "--time", 0, name)
            self.podman("volume", "rm", f"data-{name}")
            del self.pods[name]

    def update(self):
        """One pod after the other from the last on; the next when the one before is ready."""
        for ordinal in reversed(range(self.spec["replicas"])):
            name = f"{self.name}-{ordinal}"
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

    def _environment(self, name, container):
        fields = {"metadata.namespace": NAMESPACE, "metadata.name": name,
                  "metadata.labels['topology.kubernetes.io/zone']": f"zone-of-{name}"}
        defined = {}
        for source in container["envFrom"]:
            defined |= self.found["ConfigMap", source["configMapRef"]["name"]]["data"]
        for one in container["env"]:
            if "value" in one:
                value = expand(one["value"], defined)
            elif one["valueFrom"].get("secretKeyRef", {}).get("optional"):
                continue
            elif entry := one["valueFrom"].get("configMapKeyRef"):
                value = self.found["ConfigMap", entry["name"]]["data"][entry["key"]]
            else:
                value = fields[one["valueFrom"]["fieldRef"]["fieldPath"]]
            defined[one["name"]] = value
        return defined

    def _mount(self, name, mount):
        volume = next((one for one in self.pod["volumes"] if one["name"] == mount["name"]), {})
        if "emptyDir" in volume:
            return f"--tmpfs={mount['mountPath']}"
        if "secret" in volume:
            source = self.secrets / volume["secret"]["secretName"]
            for file in source.iterdir():
                os.chown(file, 0, self.pod["securityContext"]["fsGroup"])
                file.chmod(volume["secret"]["defaultMode"])
        else:
            source = volume["hostPath"]["path"] if volume else f"{mount['name']}-{name}"
        return f"--volume={source}:{mount['mountPath']}:{'ro' if mount.get('readOnly') else 'rw'}"

    def _run(self, name, container, *flags):
        context, pod_context = container["securityContext"], self.pod["securityContext"]
        assert context["readOnlyRootFilesystem"] and context["capabilities"] == {"drop": ["ALL"]}
        environment = self._environment(name, container)
        return self.podman(
            "run", *flags, "--name", name, "--hostname", name, "--network", NETWORK,
            "--user", f"{pod_context['runAsUser']}:{pod_context['runAsGroup']}", "--read-only",
            "--cap-drop=ALL", "--security-opt=no-new-privileges",
            *(self._mount(name, mount) for mount in container["volumeMounts"]),
            *(f"--env={key}={value}" for key, value in environment.items()),
            container["image"], *(expand(argument, environment) for argument in container.get("args", [])))

    def _start(self, name):
        self.init_output[name] = "".join(self._run(name, one, "--rm") for one in self.pod.get("initContainers", []))
        container = self._run(name, self.container, "--detach").strip()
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


def expand(text, variables):
    return re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], text)


def get(url):
    with urllib.request.urlopen(url, timeout=2) as answer:
        return answer.read()
