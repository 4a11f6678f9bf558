"""Tests the download of a Go toolchain, with local folders as module proxies."""

import pathlib
import platform
import zipfile

import pytest

from tests.support import registries


def proxy_with_toolchain(folder: pathlib.Path) -> str:
    architecture, _ = registries.GO_TOOLCHAINS[platform.machine()]
    version = f"v0.0.1-go{registries.GO_RELEASE}.linux-{architecture}"
    path = folder / f"golang.org/toolchain/@v/{version}.zip"
    path.parent.mkdir(parents=True)
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr(f"golang.org/toolchain@{version}/bin/go", "not the release")
    return folder.as_uri()


def test_a_toolchain_with_another_hash_is_not_installed(tmp_path: pathlib.Path,
                                                        monkeypatch: pytest.MonkeyPatch) -> None:
    # The first proxy does not have it.
    monkeypatch.setenv("GOPROXY", f"{(tmp_path / 'empty').as_uri()},{proxy_with_toolchain(tmp_path / 'proxy')},direct")
    with pytest.raises(RuntimeError, match="has the hash"):
        registries.install_go(tmp_path / "go")
    assert not (tmp_path / "go").exists()


def test_nothing_is_downloaded_with_goproxy_off(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GOPROXY", "off")
    with pytest.raises(RuntimeError, match="it names none"):
        registries.install_go(tmp_path / "go")
