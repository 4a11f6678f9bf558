"""What $MOLDAU (or build/release/moldau) offers, as it tells by itself, and the proto files beside it."""

import pathlib
import re
import subprocess
import tempfile

from google.protobuf.descriptor_pb2 import (
    DescriptorProto,
    EnumDescriptorProto,
    FieldDescriptorProto,
    FileDescriptorSet,
    ServiceDescriptorProto,
)

from tests.harness.command import moldau
from tests.harness.local import Cluster
from tests.harness.paths import ROOT
from tests.released.lists import ANY, OPTIONAL, List
from tests.support.wire import APIS, Body


def kafka_apis(cluster: Cluster) -> List:
    """The versions of each API."""
    names = {key: name for name, (key, *_) in APIS.items()}
    with cluster.connect() as connection:
        answer = connection.call(Body("ApiVersions", 0))
    assert answer.i16() == 0
    return {names.get(key, f"API {key}"): [f"{least}..{most}"]
            for key, least, most in answer.array(lambda a: (a.i16(), a.i16(), a.i16()))}


def commands() -> List:
    """Each command with its arguments, as --help has them."""
    out: List = {}

    def visit(path: list[str]) -> None:
        sections = dict(re.findall(r"^([A-Z][a-z ]+):\n((?:.+\n)+)", moldau(*path, "--help").out, re.MULTILINE))
        for name in re.findall(r"^  (\S+)", sections.get("Commands", ""), re.MULTILINE):
            visit([*path, name])
        name = " ".join(path) or "moldau"
        out[name] = []
        rows = "".join(sections.get(title, "") for title in ("Arguments", "Options", "Connection options"))
        # What an argument is for follows after two spaces, and on lines that are indented further.
        for row in re.sub(r"\n {7,}", "  ", rows).splitlines():
            names, items = argument(*row.strip().partition("  ")[::2])
            out.update({f"{name} {one}": items for one in names if one not in ("-h", "--help")})

    visit([])
    return out


def argument(syntax: str, about: str) -> tuple[list[str], list[str]]:
    """The names of an argument, and what is accepted there."""
    words = syntax.replace(",", "").replace("...", "").split()
    names = [word for word in words if word.startswith("-")] or words[:1]
    items = [] if "[required]" in about else [OPTIONAL]
    if choices := re.search(r"\[one of: (.+?)\]", about):
        items += re.split(", +", choices[1])
    elif limits := re.search(r"\[(-?\d+) to (-?\d+)\]", about):
        items.append(f"{limits[1]}..{limits[2]}")
    elif least := re.search(r"\[at least (-?\d+)\]", about):
        items.append(f"{least[1]}..{LARGEST['long']}")
    elif not words[-1].startswith("-"):
        items.append(ANY)
    if default := re.search(r"\[default: (\S+)\]", about):
        items.append(f"default={default[1]}")
    if variable := re.search(r"\[env: (\w+)\]", about):
        items.append(f"environment={variable[1]}")
    return names, items


LARGEST = {"short": 2 ** 15 - 1, "int": 2 ** 31 - 1, "long": 2 ** 63 - 1}


def options() -> List:
    """Of topics and brokers: the values that are accepted, the default, and where else it is taken from."""
    out: List = {}
    for part in moldau("config", "docs").out.split("\n## ")[1:]:
        kind = part.partition(" ")[0].lower()
        for option in part.split("\n### ")[1:]:
            name = option.split("`")[1]
            about = dict(re.findall(r"^- (\w+): (.*)$", option, re.MULTILINE))
            items = accepted(about["Type"])
            default, *others = about["Default"].split("; ")
            items.append(f"default={default.strip('`')}")
            items += [f"else={other.split('`')[1]}" for other in others]
            if "at run time, for one broker" in about.get("Set", ""):
                items.append("set=one broker")
            if about.get("Set", "").endswith("or all"):
                items.append("set=all brokers")
            out[f"{kind} {name}"] = items
    return out


def accepted(option_type: str) -> list[str]:
    """Of "int (at least 1)" or "list (compact, delete)"."""
    name, _, rest = option_type.rstrip(")").partition(" (")
    if name == "boolean":
        return ["true", "false"]
    if name in LARGEST:
        limits = [int(number) for number in re.findall(r"-?\d+", rest.removesuffix("not 0"))]
        least, most = (*limits, LARGEST[name])[:2] if limits else (-LARGEST[name] - 1, LARGEST[name])
        if rest.endswith("not 0") and least < 0 < most:
            return [f"{least}..-1", f"1..{most}"]
        return [f"{least}..{most}"]
    return rest.replace(" to ", "..").split(", ") if rest else [ANY]


def metrics() -> List:
    """By name and labels, as both are what queries are made of."""
    rows = re.findall(r"^\| `(\S+?(?:\{.*?\})?)` \| (\w+) \|", moldau("metrics", "docs").out, re.MULTILINE)
    return {name: [kind] for name, kind in rows}


def proto(folder: pathlib.Path = ROOT) -> List:
    """Messages, enums and services of proto/: between nodes, on disk, and of clients of gRPC."""
    files = sorted(str(path.relative_to(folder)) for path in folder.glob("proto/*.proto"))
    with tempfile.NamedTemporaryFile() as compiled:
        subprocess.run(["protoc", f"--descriptor_set_out={compiled.name}", *files], cwd=folder, check=True)
        described = FileDescriptorSet.FromString(compiled.read())
    out: List = {}
    for file in described.file:
        for message in file.message_type:
            out |= fields(file.package, message)
        for enum in file.enum_type:
            out |= values(file.package, enum)
        for service in file.service:
            out |= calls(file.package, service)
    return out


def fields(scope: str, message: DescriptorProto) -> List:
    name = f"{scope}.{message.name}"
    out: List = {name: []}
    for field in message.field:
        kind = field.type_name or FieldDescriptorProto.Type.Name(field.type).removeprefix("TYPE_").lower()
        repeated = "repeated " if field.label == FieldDescriptorProto.LABEL_REPEATED else ""
        out[f"{name}.{field.name}"] = [f"number={field.number}", f"{repeated}{kind.lstrip('.')}"]
    for enum in message.enum_type:
        out |= values(name, enum)
    for nested in message.nested_type:
        out |= fields(name, nested)
    return out


def values(scope: str, enum: EnumDescriptorProto) -> List:
    return {f"{scope}.{enum.name}.{value.name}": [f"number={value.number}"] for value in enum.value}


def calls(scope: str, service: ServiceDescriptorProto) -> List:
    def stream(streams: bool, name: str) -> str:
        return ("stream " if streams else "") + name.lstrip(".")
    return {f"{scope}.{service.name}.{call.name}()":
            [f"takes {stream(call.client_streaming, call.input_type)}",
             f"returns {stream(call.server_streaming, call.output_type)}"] for call in service.method}
