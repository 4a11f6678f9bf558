"""python3 -m tools.environment FOLDER REQUIREMENTS: creates that virtual environment, unless it is up to date."""

import sys
from pathlib import Path

from tests.support import registries

if __name__ == "__main__":
    try:
        registries.python_environment(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))
    except (registries.Skip, RuntimeError) as error:
        sys.exit(f"./dev: cannot install {sys.argv[2]}: {error}")
