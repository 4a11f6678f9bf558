"""Builds a request of any Kafka API from the message definitions in Kafka's client jar, with one array inflated."""

import dataclasses
import json
import pathlib
import re
import struct
import zipfile
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from tests.support.wire import APIS, Body

Field = dict[str, Any]
Path = tuple[str, ...]
NUMBERS = {"bool": "?", "int8": "b", "int16": "h", "uint16": "H", "int32": "i", "int64": "q", "float64": "d"}
MAX_STRING_BYTES = 32_767


def _fields(**types: str) -> list[Field]:
    return [{"name": name, "type": kind, "versions": "0+"} for name, kind in types.items()]


# Nested structs are left empty: the user is denied before they are used.
OWN_APIS = {
    "AlterLink": _fields(Name="string", Action="int8", Source="string", Options="int8", Topics="[]string",
                         DrainTimeoutMs="int32", Reversals="int8", ValidateOnly="bool"),
    "DescribeLinks": _fields(Name="string"),
    "AlterDeletedTopic": _fields(Action="int8", TopicId="uuid", Name="string", ValidateOnly="bool", TimeoutMs="int32"),
    "DescribeDeletedTopics": _fields(Name="string"),
    "CreateBackup": _fields(Full="bool"),
    "DescribeBackups": _fields(Refresh="bool"),
    "ClaimBucket": _fields(BrokerId="int32"),
    "CutBackup": _fields(Id="uuid", Action="int8", DurationMs="int32", Topics="int8"),
}


def load(client_jar: pathlib.Path, api: str) -> list[Field]:
    """The fields of a request in the newest version that Moldau serves, without tagged ones."""
    if api in OWN_APIS:
        return OWN_APIS[api]
    with zipfile.ZipFile(client_jar) as jar:
        text = jar.read(f"common/message/{api}Request.json").decode()
    definition = json.loads(re.sub(r"^\s*//.*$", "", text, flags=re.MULTILINE))
    structs = {common["name"]: common["fields"] for common in definition.get("commonStructs", [])}
    return _in_version(definition["fields"], structs, APIS[api][1][-1])


def _has(versions: str, version: int) -> bool:
    first, _, last = versions.removesuffix("+").partition("-")
    return first != "none" and int(first) <= version and (versions.endswith("+") or version <= int(last or first))


def _in_version(fields: list[Field], structs: Mapping[str, list[Field]], version: int) -> list[Field]:
    return [{**field, "nullable": _has(field.get("nullableVersions", "none"), version),
             "fields": _in_version(field.get("fields") or structs.get(field["type"].removeprefix("[]"), []), structs,
                                   version)}
            for field in fields if "tag" not in field and _has(field["versions"], version)]


def arrays(fields: Sequence[Field], prefix: Path = ()) -> Iterator[Path]:
    for field in fields:
        path = (*prefix, field["name"])
        if field["type"].startswith("[]"):
            yield path
        yield from arrays(field.get("fields", []), path)


@dataclasses.dataclass(frozen=True)
class Shape:
    """Arrays other than `path` have one element. Without a path, those that may be null are: that means "all"."""
    path: Path = ()
    max_elements: int = 0
    max_entries: int = 0  # in all arrays together
    max_bytes: int = 0
    is_distinct: bool = False  # otherwise the elements are the same
    has_long_strings: bool = False


class Builder:
    """`values` has the values of fields, by "API.Name", name or entity type. Other fields get their defaults."""

    def __init__(self, api: str, values: Mapping[str, Any], shape: Shape) -> None:
        self.api, self.values, self.shape = api, values, shape
        self.entries = 0

    def build(self, fields: Sequence[Field]) -> Body:
        body: Body = self.body().raw(self.struct(fields, (), 0))
        return body

    def body(self) -> Body:
        return Body(self.api, APIS[self.api][1][-1])

    def struct(self, fields: Sequence[Field], path: Path, number: int) -> bytes:
        """A `number` above 0 makes the struct's first field and its strings differ from those of other numbers."""
        parts = [self.field(field, (*path, field["name"]), number if index == 0 or field["type"] == "string" else 0)
                 for index, field in enumerate(fields)]
        return b"".join([*parts, self.body().tags().bytes])

    def field(self, field: Field, path: Path, number: int) -> bytes:
        if not field["type"].startswith("[]"):
            return self.scalar(field, path, number)
        if path == self.shape.path:
            elements = self.inflated(field, path)
        elif field.get("nullable") and not self.shape.path:
            return bytes(self.body().length(-1).bytes)
        else:
            elements = [self.element(field, path, 0)]
        return b"".join([self.body().length(len(elements)).bytes, *elements])

    def inflated(self, field: Field, path: Path) -> list[bytes]:
        before = self.entries
        first = self.element(field, path, int(self.shape.is_distinct))
        other_arrays = 16  # at most, that follow in the request
        count = min((self.shape.max_entries - before - other_arrays) // (self.entries - before),
                    self.shape.max_elements - other_arrays, self.shape.max_bytes // len(first))
        if not self.shape.is_distinct:
            return [first] * count
        return [self.element(field, path, number) for number in range(count)]

    def element(self, field: Field, path: Path, number: int) -> bytes:
        self.entries += 1
        if field.get("fields"):
            return self.struct(field["fields"], path, number)
        return self.scalar({**field, "type": field["type"].removeprefix("[]"), "default": ""}, path, number)

    def scalar(self, field: Field, path: Path, number: int) -> bytes:
        kind, value = field["type"], self.value_of(field)
        if field.get("fields"):
            return (b"\x01" if field["nullable"] else b"") + self.struct(field["fields"], path, number)
        if kind == "string":
            return bytes(self.body().string(self.text(value, number)).bytes)
        if kind == "uuid":
            return number.to_bytes(16, "big") if number else bytes(self.values["uuid"])
        if kind in ("bytes", "records"):
            return bytes(self.body().blob(value or b"").bytes)
        if isinstance(value, str):
            value = value == "true" if kind == "bool" else int(value or "0", 0)
        return struct.pack(">" + NUMBERS[kind], number if number and kind in ("int32", "int64") else value)

    def value_of(self, field: Field) -> Any:
        keys = (f"{self.api}.{field['name']}", field["name"], field.get("entityType"))
        if key := next((key for key in keys if key in self.values), None):
            return self.values[key]
        default = str(field.get("default", "")).lower()
        if field["type"] == "string":
            return None if default == "null" else self.values["string"]
        return "" if default == "null" else default

    def text(self, value: str | None, number: int) -> str | None:
        if value is None or not number:
            return value
        return f"{value}-{number}".ljust(MAX_STRING_BYTES if self.shape.has_long_strings else 0, "x")
