"""The metadata is here, not in pyproject.toml, because it is computed."""

import pathlib
import re

from setuptools import setup

HERE = pathlib.Path(__file__).resolve().parent
# ./dev release puts the broker there. Without it, a `moldau` command would only hide the real one.
HAS_BROKER = (HERE / "moldau_broker/bundle").is_dir()


def version() -> str:
    """Parses the source, because the package can't be imported before its dependencies are installed."""
    text = (HERE / "moldau/__init__.py").read_text(encoding="utf-8")
    return str(re.findall(r'^__version__ = "(.+)"', text, re.MULTILINE)[0])


setup(
    name="moldau",
    version=version(),
    description="The client for Moldau, and a pytest fixture that runs its brokers",
    license="Apache-2.0",
    python_requires=">=3.14",
    install_requires=["grpcio>=1.51", "protobuf>=3.20"],
    extras_require={"snappy": ["python-snappy"], "lz4": ["lz4"], "zstd": ["zstandard"]},
    packages=["moldau", "moldau_broker"],
    package_data={"moldau": ["broker.binpb", "py.typed"], "moldau_broker": ["py.typed", "bundle/**/*"]},
    entry_points={"pytest11": ["moldau = moldau_broker.pytest_plugin"],
                  "console_scripts": ["moldau = moldau_broker.program:main"] if HAS_BROKER else []},
)
