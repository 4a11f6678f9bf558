"""Reads and validates the files for TLS connections."""

import codecs
import contextlib
import dataclasses
import os
import pathlib
import ssl
import tempfile
from typing import NamedTuple

_MAX_FILE_BYTES = 16 << 20


@dataclasses.dataclass(frozen=True)
class Tls:
    """The PEM files for TLS connections. The certificate determines the client's principal. If the files are replaced,
    as when a certificate is renewed, they are read again after the next connection failure."""

    ca: str | os.PathLike[str]  # the CA that signed the brokers' certificates
    certificate: str | os.PathLike[str]  # the client's certificate, followed by any intermediates
    key: str | os.PathLike[str]  # the client's private key, unencrypted


class Keys(NamedTuple):
    """The contents of the files, in the order of gRPC's arguments."""

    ca: bytes
    key: bytes
    certificate: bytes


def _as_utf8(saved: bytes) -> bytes:
    """Converts to UTF-8 without a byte order mark. Windows editors and PowerShell write UTF-16."""
    if saved.startswith(codecs.BOM_UTF16_LE) or saved[1:2] == b"\0":
        saved = saved.decode("utf-16-le", "replace").encode()
    elif saved.startswith((codecs.BOM_UTF16_BE, b"\0")):
        saved = saved.decode("utf-16-be", "replace").encode()
    return saved.removeprefix(codecs.BOM_UTF8).replace(b"\r\n", b"\n").replace(b"\r", b"\n")


def _read_file(path: str | os.PathLike[str]) -> bytes:
    with open(path, "rb") as file:
        saved = file.read(_MAX_FILE_BYTES + 1)
    if len(saved) > _MAX_FILE_BYTES:
        raise ValueError(f"{path} is larger than {_MAX_FILE_BYTES >> 20} MiB: check that it is the right file")
    return saved


def read(tls: Tls) -> Keys:
    """Raises ValueError if the files are unusable: gRPC accepts anything, then fails each connection without a
    reason."""
    saved = Keys(*map(_read_file, (tls.ca, tls.key, tls.certificate)))
    keys = Keys(*map(_as_utf8, saved))
    if keys == saved:
        _check(tls, tls)
        return keys
    # The ssl module reads keys from files only. Only this user can enter the directory.
    with tempfile.TemporaryDirectory() as directory:
        paths = {name: pathlib.Path(directory, name) for name in Keys._fields}
        for path, text in zip(paths.values(), keys, strict=False):
            path.write_bytes(text)
        _check(Tls(**paths), tls)
    return keys


def _check(tls: Tls, named: Tls) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    with contextlib.suppress(ssl.SSLError):  # LibreSSL has no security levels
        context.set_ciphers("DEFAULT:@SECLEVEL=0")  # the brokers decide whether a key is long enough
    try:
        context.load_verify_locations(tls.ca)
        context.load_cert_chain(tls.certificate, tls.key, password="")
    except ssl.SSLError as error:
        raise ValueError(f"{named} can't be used: {error}. To do: give files in PEM, and with the certificate its own "
                         "key, not encrypted") from None
