"""The stages, in the order in which they start."""

import dataclasses
import enum


class Network(enum.Enum):
    OWN = enum.auto()  # it downloads nothing, so it gets a namespace
    DOWNLOADS = enum.auto()  # it needs the machine's network, but isolates its servers itself
    PORTS = enum.auto()  # it also listens there, so no two of these run at once


@dataclasses.dataclass(frozen=True)
class Stage:
    name: str
    section: str  # of docs/evidence.md
    command: str
    timeout_minutes: float  # allows for a first build on two cores
    summary: str  # a regular expression for the parts of its output that the page quotes
    inputs: tuple[str, ...] = ()  # the files that it uses beside the product (inputs.py)
    network: Network = Network.DOWNLOADS
    picture: str = ""  # an SVG file that it writes
    may_skip_tests: bool = False
    packages: tuple[str, ...] = ("build", "test")  # the groups of tools/packages.txt that it installs


FAULTS, KAFKA, INSTALLATION = "Faults", "Kafka's clients and tests", "Installation and docs"
COUNTS = r"(?:\d+ failed, )?\d+ passed(?:, \d+ \w+)*"
LAST_COUNTS = r"^\d+ passed, \d+ failed, \d+ skipped$"
RELEASES = {"0.1.0": "74dc65d", "0.2.0": "5539d943", "0.3.0": "bfd483c5", "0.4.0": "2c041d2f"}

SUPPORT = ("tests/support/*", "tests/clients/go/*")
CLIENTS = (*SUPPORT, "tests/clients/*")
PROGRAMS = (*CLIENTS, "tests/programs/*", "tests/twin/*")
PYTEST = ("tests/cluster/__init__.py", "tests/cluster/conftest.py")
PAGES = (*PYTEST, "tests/cluster/docs/*")  # runs the commands of a page
# ./dev test has only checks of style for the folders that are left out.
ALL_TESTS = ("*", "!tests/kubernetes/*", "!tests/artifacts/*")


def program(name: str, summary: str) -> Stage:
    return Stage(f"programs-{name}", KAFKA, f"./dev program {name} --minutes 5", 50, summary, PROGRAMS, Network.PORTS)


def upgrade(name: str, arguments: str) -> Stage:
    return Stage(f"upgrade-{name}", "Upgrades", f"./dev upgrade {arguments}", 75,
                 r"metadata level \d+ (?:becomes \d+|is the highest)|\d+ acknowledged(?=, \d+ refused)|no anomaly"
                 r"|ANOMALIES.*", (*SUPPORT, "tests/upgrade/*"), Network.OWN)


STAGES = (
    Stage("soak", "Soak", "./dev soak --minutes 90", 160, r"(?<=^soak: ).*",
          (*SUPPORT, "tests/soak/*", "bench/__init__.py", "bench/common/*"), Network.OWN,
          "build/soak/soak.svg", packages=("build", "test", "soak")),
    Stage("docs", INSTALLATION, "./dev docs", 90, COUNTS, (*CLIENTS, *PAGES, "README.md", "docs/*.md", "examples/*"),
          packages=("build", "test", "docs")),
    Stage("bucket", FAULTS, "./dev bucket", 60, COUNTS, (*PROGRAMS, *PYTEST, "tests/cluster/bucket/*"), Network.PORTS),
    program("word-count", r"\d+ updates of \d+ words|all counts are right"),
    program("connect", r"all \d+ numbers are there.*"),
    program("flink", r"[\w-]+: of \d+ orders .*"),
    program("transactions", r"each client was given \d+ orders|[\w-]+: \d+ transactions committed"),
    Stage("link", KAFKA, "./dev link --minutes 5", 90, rf"{COUNTS}|each of \d+ orders .*",
          (*PROGRAMS, *PYTEST, "tests/cluster/link/*", "tests/cluster/grpc/*", "tests/cluster/replication/*",
           "tests/cluster/storage/*", "tests/cluster/transactions/*", "examples/grpc/*", "docs/metrics.md"),
          Network.PORTS),
    *(upgrade(release, commit) for release, commit in RELEASES.items()),
    # The first release can't be secured.
    *(upgrade(f"secured-{release}", f"{commit} --secure") for release, commit in list(RELEASES.items())[1:]),
    Stage("chaos", FAULTS, "./dev chaos --minutes 20 --rate 300", 75, r"^Nothing was lost[^\n]*there|--seed \d+",
          ("tools/chaos.sh",), Network.OWN),
    Stage("kubernetes", "Kubernetes", "./dev kubernetes", 90, COUNTS,
          (*PROGRAMS, *PAGES, "tests/kubernetes/*", "tests/deploy/*", "tools/image.sh",
           "docs/runbooks/lost-majority.md", "docs/kubernetes-tutorial.md"), packages=("build", "test", "kubernetes")),
    Stage("twin", KAFKA, "./dev twin", 120, r"^\d+ cells: .*", (*PROGRAMS, "docs/compatibility.md")),
    Stage("differential", KAFKA, "./dev differential", 90, r"^\d+ requests, .*", (*SUPPORT, "tests/differential/*"),
          Network.PORTS),
    Stage("conformance", KAFKA, "./dev conformance", 120, r"\d+ passed, \d+ listed failures.*",
          (*PROGRAMS, "tests/conformance/*")),
    Stage("simulations", "Simulations", "./dev search --minutes 30", 90, r"^no failure in \d+ seeds",
          (*CLIENTS, "tools/search.py", "tests/runner/*", "tests/cluster_sim/*", "tests/replication/*",
           "tests/scripts/*", "*sim_test.cc")),
    Stage("fuzz", "Simulations", "./dev fuzz 60", 120, LAST_COUNTS, ("tools/fuzz.sh", "tests/fuzz/*"),
          packages=("build", "clang")),
    Stage("sanitizers", "Simulations", "./dev sanitize --no-skips", 150, LAST_COUNTS, ALL_TESTS,
          packages=("build", "test", "clang")),
    Stage("release", INSTALLATION, "./dev release", 120, COUNTS,
          (*PROGRAMS, *PAGES, "tools/release/*", "tools/image.sh", "tools/root.sh", "tests/artifacts/*",
           "tests/deploy/*", "README.md", "docs/python.md", "docs/runbooks/containers.md",
           "docs/runbooks/three-machines.md", "examples/failover/billing.py", ".github/*"),
          Network.PORTS, packages=("build", "test", "release", "arm64", "fresh")),
    Stage("fresh", INSTALLATION, "./dev fresh --ccache", 180, rf"{LAST_COUNTS}|debian-12 passed", ALL_TESTS,
          may_skip_tests=True, packages=("build", "test", "fresh")),
)
