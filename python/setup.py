"""The metadata is here, not in pyproject.toml, to support old setuptools and to compute the version."""

import pathlib
import re

from setuptools import setup

HERE = pathlib.Path(__file__).resolve().parent


def version() -> str:
    """Parses the source, because the package can't be imported before its dependencies are installed."""
    text = (HERE / "moldau/__init__.py").read_text(encoding="utf-8")
    return str(re.findall(r'^__version__ = "(.+)"', text, re.MULTILINE)[0])


setup(
    name="moldau",
    version=version(),
    description="Sends records to a Moldau cluster, and reads them",
    license="Apache-2.0",
    python_requires=">=3.9",
    install_requires=["grpcio>=1.51", "protobuf>=3.20"],
    extras_require={"snappy": ["python-snappy"], "lz4": ["lz4"], "zstd": ["zstandard"]},
    packages=["moldau"],
    package_data={"moldau": ["broker.binpb", "py.typed"]},
)
