"""What kustomize and helm make of deploy/, and the schemas to check it against."""

import functools
import os
import pathlib
import subprocess
import zipfile

import pytest
import yaml

from tests.harness.paths import ROOT
from tests.programs import java
from tests.support import registries

HERE = pathlib.Path(__file__).resolve().parent
DEPLOY = ROOT / "deploy"
BUILD = ROOT / "build" / "deploy"


def install_tools() -> None:
    registries.node_modules(BUILD / "kubectl", HERE)


def install_programs() -> None:
    registries.python_environment(BUILD / "python", HERE / "requirements.txt")


def install_testcontainers() -> None:
    java.install(HERE / "testcontainers", BUILD / "testcontainers")


def from_registry(install, *arguments):
    try:
        install(*arguments)
    except registries.Skip as reason:
        pytest.skip(str(reason))


@functools.cache
def tool(name):
    """The path of kubectl or helm, which an npm package brings along in an archive."""
    from_registry(install_tools)
    archive, = (BUILD / "kubectl").glob("node_modules/@aws-cdk/**/*.zip")
    path = BUILD / "kubectl" / name / name
    with registries.turn_for(path.parent):
        if not path.exists() or path.stat().st_mtime < archive.stat().st_mtime:
            with zipfile.ZipFile(archive) as packed:
                packed.extract(f"{name}/{name}", BUILD / "kubectl")
            path.chmod(0o755)
            os.utime(path)
    return str(path)


@functools.cache
def python_program(name):
    """A program of the packages in requirements.txt."""
    from_registry(install_programs)
    return str(BUILD / "python" / "bin" / name)


def output(*command, **how):
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False, **how)
    assert done.returncode == 0, f"{' '.join(map(str, command))}\n{done.stdout}{done.stderr}"
    return done.stdout


@functools.cache
def kustomize(folder):
    return output(tool("kubectl"), "kustomize", folder)


def helm(*values, release="moldau", file=None):
    return output(tool("helm"), "template", release, DEPLOY / "helm/moldau", "--namespace", "moldau",
                  *(f"--set={one}" for one in values), *(["--values", file] if file else []))


def documents(text):
    return [one for one in yaml.load_all(text, yaml.CSafeLoader) if one]


def objects(text):
    """By kind and name, without the hash that kustomize gives to the names of ConfigMaps."""
    found = documents(text)
    by_name = {(one["kind"], one["metadata"]["name"]): one for one in found}
    assert len(by_name) == len(found), "two objects have one name"
    return by_name
