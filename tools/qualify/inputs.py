"""The files and tools on which the result of a stage depends.

Patterns are those of fnmatch, in which * also matches a slash. tests/qualify_inputs_test.py follows the imports and
paths from each stage's command, and fails if it reaches a file that the stage's patterns lack.
"""

import fnmatch
from collections.abc import Iterable, Sequence

from tests.harness import versions
from tests.harness.paths import ROOT
from tools.declared import rows

# Every other file belongs to the product or to its build, and is an input of all stages.
NOT_PRODUCT = ("tests/*", "bench/*", "examples/*", "tools/*", "docs/*", "*.md", "*_test.cc", ".ci/*", ".github/*",
               ".clang-*", "ruff.toml")
# These build the product, or start and judge a stage.
SHARED = ("*CMakeLists.txt", "tools/packages.txt", "tools/setup.sh", "tools/toolchain.sh", "tools/environment.py",
          "tools/requirements.txt", "tools/qualify/attempt.py", "tests/harness/*", "tests/support/registries.py",
          "tests/__init__.py", "tools/__init__.py")
# Qualification and benchmarks write these.
RESULTS = ("docs/evidence.*", "docs/pictures/*", "docs/benchmarks.md", "bench/results/*")

# The declared packages bring these, without changing their own versions when these do.
INDIRECT_PACKAGES = ("libc6", "python3.[0-9]*", "libpython3.*-stdlib")
# Only ./dev test starts a browser, and the stage that runs it installs its own.
UNUSED_PACKAGES = ("chromium*",)


def matches(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)


def is_input(path: str, own: Sequence[str]) -> bool:
    """`own` has a stage's patterns. One that begins with ! excludes files from the others."""
    if matches(path, SHARED) or not matches(path, NOT_PRODUCT):
        return True
    excluded = (pattern[1:] for pattern in own if pattern.startswith("!"))
    return matches(path, own) and not matches(path, (*RESULTS, *excluded))


def tool_versions(groups: Sequence[str]) -> dict[str, str]:
    """Returns what is installed of the packages in these groups of tools/packages.txt, and of the toolchain."""
    declared = [*INDIRECT_PACKAGES, *(row[1] for row in rows(ROOT / "tools/packages.txt") if row[0] in groups)]
    return versions.tools() | {name: version for name, version in versions.packages().items()
                               if matches(name, declared) and not matches(name, UNUSED_PACKAGES)}
