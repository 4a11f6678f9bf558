"""The verdicts of Apache Avro's Java library on generated schemas."""

import pathlib

from tests.harness.paths import ROOT
from tests.programs import java

BUILD = ROOT / "build" / "avro_library"


def install() -> None:
    java.install(pathlib.Path(__file__).resolve().parent, BUILD)
