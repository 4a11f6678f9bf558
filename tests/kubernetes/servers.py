"""The servers that a Kubernetes cluster has once: its API and what it is stored in, controllers, names."""

import json
import subprocess
import time

from tests.kubernetes.machines import PODS, SERVERS, run

SERVICES = "10.96.0.0/16"

# As kubeadm has it, but that nothing outside of the cluster has a name, so nothing is cached.
NAMES = """.:53 {
    errors
    kubernetes cluster.local {
        kubeconfig {folder}/kubeconfig
    }
    loadbalance
}
"""


class Servers:
    """They trust who knows a name: nobody else reaches the network that they are in."""

    def __init__(self, folder, machines):
        self.folder, self.processes = folder, []
        folder.mkdir(parents=True)
        users = {"admin": "system:masters", "system:kube-proxy": ""} | {
            f"system:node:{machine}": "system:nodes" for machine in machines}
        self._write("users.csv", "".join(f'{user},{user},{user},"{group}"\n' for user, group in users.items()))
        self._write("kubeconfig", self.kubeconfig("admin"))
        self._write("Corefile", NAMES.replace("{folder}", str(folder)))
        run("openssl", "genrsa", "-out", folder / "accounts.key", "2048", stderr=subprocess.DEVNULL)
        self._start()

    @staticmethod
    def kubeconfig(user):
        return json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "moldau",
            "clusters": [{"name": "moldau", "cluster": {
                "server": f"https://{SERVERS}:6443", "insecure-skip-tls-verify": True}}],
            "users": [{"name": user, "user": {"token": user}}],
            "contexts": [{"name": "moldau", "context": {"cluster": "moldau", "user": user}}]})

    def kubectl(self, *arguments, **how):
        return run("kubectl", f"--kubeconfig={self.folder / 'kubeconfig'}", *arguments, **how)

    def _start(self):
        folder, as_admin = self.folder, f"--kubeconfig={self.folder / 'kubeconfig'}"
        accounts = folder / "accounts.key"
        self._serve("etcd", f"--data-dir={folder / 'etcd'}", "--unsafe-no-fsync")
        self._serve("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={SERVERS}",
                    f"--cert-dir={folder}", f"--token-auth-file={folder / 'users.csv'}",
                    "--authorization-mode=Node,RBAC", "--kubelet-preferred-address-types=InternalIP",
                    "--enable-admission-plugins=NodeRestriction,PodTopologyLabels",
                    "--feature-gates=PodTopologyLabelsAdmission=true",  # for rack-zone; the default from 1.35 on
                    f"--service-cluster-ip-range={SERVICES}", "--service-account-issuer=https://moldau",
                    f"--service-account-key-file={accounts}", f"--service-account-signing-key-file={accounts}")
        self._wait_until_ready()
        self._serve("kube-controller-manager", as_admin, "--leader-elect=false", f"--cluster-cidr={PODS}",
                    f"--service-account-private-key-file={accounts}",
                    f"--root-ca-file={folder / 'apiserver.crt'}")
        self._serve("kube-scheduler", as_admin, "--leader-elect=false")
        self._serve("coredns", "-conf", folder / "Corefile")

    def _serve(self, program, *arguments):
        with (self.folder / f"{program}.log").open("wb") as log:
            self.processes.append(subprocess.Popen([program, *map(str, arguments)], stdout=log, stderr=log))

    def _wait_until_ready(self):
        deadline = time.monotonic() + 120
        while True:
            try:
                self.kubectl("get", "--raw=/readyz", capture_output=True)
                return
            except subprocess.CalledProcessError:
                if time.monotonic() > deadline or any(process.poll() is not None for process in self.processes):
                    raise
                time.sleep(1)

    def _write(self, name, text):
        (self.folder / name).write_text(text, encoding="ascii")
