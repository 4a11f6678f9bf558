"""Object stores on this machine that tests can list and switch off."""

import contextlib
import hashlib
import os
import pathlib
import shutil
import subprocess
import urllib.parse
from xml.etree import ElementTree

from tests.harness.children import spawn
from tests.harness.paths import ROOT
from tests.harness.ports import free_port
from tests.harness.waiting import wait_until
from tests.programs import java
from tests.support.registries import install_step, turn_for

SERVERS = ROOT / "build/s3-servers"
S3PROXY_VERSION = "3.0.0"
USER, PASSWORD = "moldau", "a secret/of+the=test"


class Folder:
    def __init__(self, path):
        self.path = path
        path.mkdir()
        self.bucket_url = str(path)
        self.settings = [f"bucket.url={path}"]

    def another_url(self, name):
        path = self.path.with_name(name)
        path.mkdir()
        return str(path)

    def in_another_region(self, path):
        return Folder(path)

    def damage(self, key):
        (self.path / key).write_bytes(b"x")

    def keys(self, prefix="topics/"):
        return [str(pathlib.Path(folder, name).relative_to(self.path))
                for folder, _, names in os.walk(self.path / prefix) for name in names]

    @contextlib.contextmanager
    def down(self):
        away = self.path.rename(self.path.with_name("away"))
        yield
        away.rename(self.path)

    def close(self):
        pass


def program(name):
    """From the PATH, or else from conda-forge."""
    if found := shutil.which(name):
        return found
    if not (SERVERS / "bin" / name).exists():
        assert shutil.which("micromamba"), f"install {name}, or micromamba, which then installs it"
        subprocess.run(["micromamba", "create", "-y", "-q", "-p", SERVERS, "-c", "conda-forge", "minio-server",
                        "seaweedfs"], check=True)
    return SERVERS / "bin" / name


def install_s3proxy():
    jar = ROOT / f"build/s3proxy/s3proxy-{S3PROXY_VERSION}-jar-with-dependencies.jar"
    with turn_for(jar.parent):
        if not jar.exists():
            install_step(["mvn", "-q", "-B", "dependency:copy", f"-DoutputDirectory={jar.parent}",
                          f"-Dartifact=org.gaul:s3proxy:{S3PROXY_VERSION}:jar:jar-with-dependencies"])
    return jar


class S3Server:
    def __init__(self, path, password=PASSWORD):
        self.path, self.password = path, password
        path.mkdir()
        self.port = free_port(4, start=21000)
        self.url = f"http://127.0.0.1:{self.port}"
        keys = path.with_name("credentials")
        keys.write_text(f"aws_access_key_id={USER}\naws_secret_access_key={password}\n")
        self.bucket_url = "s3://tests/a prefix"
        self.settings = [f"bucket.url={self.bucket_url}", f"bucket.endpoint={self.url}",
                         f"bucket.credentials.file={keys}"]
        self.start()

    def another_url(self, name):
        return f"s3://tests/{name}"

    def command(self):
        raise NotImplementedError

    def start(self):
        environment = {**os.environ, "MINIO_ROOT_USER": USER, "MINIO_ROOT_PASSWORD": self.password,
                       "MINIO_UPDATE": "off", "AWS_ACCESS_KEY_ID": USER, "AWS_SECRET_ACCESS_KEY": self.password}
        with self.path.with_name("server.log").open("ab") as log:
            self.process = spawn(self.command(), env=environment, stdout=log, stderr=log)
        wait_until(lambda: self.request("PUT", "/tests")[0] in ("200", "409"), "the server has the bucket")
        # After its first object, SeaweedFS stores none for about 15 s, while it adds volumes.
        for _ in range(2):
            wait_until(lambda: self.request("PUT", "/tests/probe", "x")[0] == "200", "the server stores objects")

    def request(self, method, target, body=""):
        """(status, body)"""
        options = ["-H", f"x-amz-content-sha256: {hashlib.sha256(body.encode()).hexdigest()}"]
        if method == "PUT":
            options += ["-d", body, "-H", "Content-Type: text/plain"]
        done = subprocess.run(["curl", "-s", "-m", "10", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user",
                               f"{USER}:{self.password}", "-w", "%{http_code}", "-X", method, *options,
                               self.url + target],
                              capture_output=True, text=True, check=False)
        return done.stdout[-3:], done.stdout[:-3]

    def in_another_region(self, path):
        return type(self)(path, "another secret")

    def damage(self, key):
        assert self.request("PUT", urllib.parse.quote(f"/tests/a prefix/{key}"), "x")[0] == "200"

    def keys(self, prefix="topics/"):
        status, body = self.request("GET", "/tests?list-type=2")
        assert status == "200", body
        keys = [key.text.removeprefix("a prefix/") for key in ElementTree.fromstring(body).iterfind(".//{*}Key")]
        return [key for key in keys if key.startswith(prefix) and not key.endswith("/")]

    @contextlib.contextmanager
    def down(self):
        self.close()
        yield
        self.start()

    def close(self):
        self.process.kill()
        self.process.wait()


class S3Proxy(S3Server):
    def command(self):
        properties = self.path.with_name("s3proxy.properties")
        properties.write_text(f"s3proxy.endpoint={self.url}\ns3proxy.authorization=aws-v4\ns3proxy.identity={USER}\n"
                              f"s3proxy.credential={self.password}\njclouds.provider=filesystem-nio2\n"
                              f"jclouds.identity=none\njclouds.credential=none\n"
                              f"jclouds.filesystem.basedir={self.path}\n")
        return ["java", *java.JVM, "-jar", install_s3proxy(), "--properties", properties]


class Minio(S3Server):
    def command(self):
        return [program("minio"), "server", self.path, "--address", f"127.0.0.1:{self.port}", "--console-address",
                f"127.0.0.1:{self.port + 1}"]


class SeaweedFs(S3Server):
    def command(self):
        return [program("weed"), "server", f"-dir={self.path}", "-ip=127.0.0.1", "-master.telemetry=false", "-s3",
                f"-s3.port={self.port}", f"-master.port={self.port + 1}", f"-volume.port={self.port + 2}",
                f"-filer.port={self.port + 3}", "-s3.port.iceberg=0", "-master.volumeSizeLimitMB=256",
                "-volume.max=100"]
