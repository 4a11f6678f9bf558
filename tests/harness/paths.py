"""Where the repository and the built programs are."""

import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
RELEASE = ROOT / "build/release"
BINARY = os.environ.get("MOLDAU", str(RELEASE / "moldau"))
