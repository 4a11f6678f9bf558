"""The packaged chart has the files that its folder only links to, and names the image of its release."""

from tests.artifacts.dist import DIST, VERSION
from tests.deploy.manifests import helm, output, tool


def test_it_renders_like_its_folder(tmp_path):
    chart = DIST / f"moldau-{VERSION}.tgz"
    values = "monitoring=true,scalingPolicy=true"
    output(tool("helm"), "lint", "--strict", chart, cwd=tmp_path)
    rendered = output(tool("helm"), "template", "moldau", chart, "--namespace", "moldau", "--set", values, cwd=tmp_path)
    assert rendered == helm(values, f"image.tag={VERSION}")
