"""The codecs of record batches. Only producers need them: brokers decompress for consumers."""

import gzip
import importlib
from collections.abc import Callable
from typing import Any, NamedTuple


class Codec(NamedTuple):
    attribute: int  # in the batch header
    compress: Callable[[bytes], bytes]


NONE = Codec(0, lambda data: data)


def _require(name: str, module: str, package: str) -> Any:
    try:
        return importlib.import_module(module)
    except ImportError as error:
        raise ImportError(f"compression_type={name!r} needs the package {package}: {error}. To do: pip install "
                          f"{package}, or use 'gzip', which needs none", name=module) from error


def codec_named(name: str | None) -> Codec:
    if name is None or name == "none":
        return NONE
    if name == "gzip":
        # the level that Kafka's clients use
        return Codec(1, lambda data: gzip.compress(data, compresslevel=6, mtime=0))
    if name == "snappy":
        return Codec(2, _require(name, "snappy", "python-snappy").compress)
    if name == "lz4":
        frame = _require(name, "lz4.frame", "lz4")
        # Kafka's Java client reads only independent blocks.
        return Codec(3, lambda data: frame.compress(data, block_linked=False, store_size=False))
    if name == "zstd":
        zstandard = _require(name, "zstandard", "zstandard")
        return Codec(4, lambda data: zstandard.ZstdCompressor().compress(data))  # threads can't share a compressor
    raise ValueError(f"compression_type is {name!r}; give 'gzip', 'snappy', 'lz4', 'zstd' or None")
