"""The checksums, and the workflow that attaches the artifacts to a release."""

from tests.artifacts.dist import DIST
from tests.deploy.manifests import output
from tests.harness.paths import ROOT
from tests.support import registries

ACTIONLINT = "github.com/rhysd/actionlint/cmd/actionlint@v1.7.7"


def test_every_artifact_has_its_checksum():
    verified = output("sha256sum", "--check", "--strict", "SHA256SUMS", cwd=DIST).splitlines()
    assert {line.partition(":")[0] for line in verified} == {path.name for path in DIST.iterdir()} - {"SHA256SUMS"}


def test_actionlint_accepts_the_workflow():
    registries.install_step([registries.go_toolchain() / "go", "run", *registries.GO_FLAGS, ACTIONLINT,
                             ".github/workflows/release.yml"], cwd=ROOT, environment=registries.GO_ENVIRONMENT)
