#!/usr/bin/env python3
"""Checks every #include against the layers, that the pure cores are pure, and tests are built.

    layering.py [ROOT]     prints one line a violation, file:line: what; exit code 1 if there is one
"""

import pathlib
import re
import sys

# Who may include whom: the lowest first; a folder may include what is in any line above its own.
# Folders on one line don't know each other.
LAYERS = [
    ("common/base", "proto"),
    ("common/security",),
    ("common/config",),
    ("common/io", "common/kafka", "common/metadata"),
    ("common/kafka_client", "storage"),
    ("storage/tiering",),
    ("controller", "replication"),
    ("services/coordination",),
    ("services/groups", "services/link", "services/registry", "services/share", "services/transactions"),
    ("services/backup",),
    ("broker", "client"),
    ("cli",),
    ("cli/lab",),
    ("cli/app",),
]
# The same for the rooms in a folder. A file that lies in none is a room by its own name.
ROOMS = {
    "common/security": [
        ("identity", "rights"),
    ],
    "controller": [
        ("decisions", "raft"),
        ("balancer", "wire"),
        ("quorum", "rpc"),
        ("service",),
        ("sim",),
    ],
    "services/groups": [
        ("config", "partition_set"),
        ("share_messages", "streams_messages", "tasks"),
        ("effects",),
        ("assignment", "cluster", "record_format"),
        ("consumer_records", "fake_cluster", "topics"),
        ("share_records", "streams_records"),
        ("records",),
        ("pending_offsets",),
        ("offsets",),
        ("classic",),
        ("consumer",),
        ("share", "streams"),
        ("any_group",),
        ("groups",),
        ("classic_requests", "commits", "consumer_requests", "coordinator", "group_fixture", "journal",
         "parked_offsets", "sim"),
        ("consumer_fixture", "coordinator_requests", "coordinators", "mutants", "share_requests", "streams_requests"),
        ("coordinator_fixture",),
    ],
    "services/registry": [
        ("formats",),
        ("core",),
        ("api", "remote"),
        ("sim",),
    ],
    "broker": [
        ("memory_limit", "settings"),
        ("access", "exposure"),
        ("membership", "shard"),
        ("audit", "backup_service", "replicas", "schema_registry", "services"),
        ("metrics", "peers"),
        ("monitor", "requests"),
        ("faults", "handlers"),
        ("network",),
        ("rpc",),
        ("console", "link", "registry", "tiering"),
        ("backup",),
        ("node",),
    ],
    "client": [
        ("include",),
        ("wire",),
        ("cluster",),
        ("producer", "consumer"),
    ],
    "cli": [
        ("help", "terminal"),
        ("client",),
        ("cluster", "node"),
        ("schemas",),
        ("partitions", "local", "records"),
        ("backups", "inspection", "links"),
        ("apply",),
        ("commands",),
    ],
    "cli/lab": [
        ("checker", "report", "shims"),
        ("cluster", "live", "load", "scenario", "sim"),
        ("faults",),
        ("run",),
        ("commands",),
    ],
}
# Beside the layers: these may include anything, and nothing includes them.
OUTSIDE = ("bench", "examples", "tests")
FOLDERS = [folder for folders in (*LAYERS, OUTSIDE) for folder in folders]

# Code that knows no clock, disk, network, thread or randomness of its own: events and time come
# in, effects go out. That is what makes it simulable. Patterns are paths without the ending.
PURE = [
    r"common/base/(backoff|fair_queue|lateness|pace|probation|protobuf|regex|regex_syntax|throttle|tier|time_limit)",
    r"common/base/retention_pause",
    r"controller/(balancer|decisions)/\w+",
    r"controller/service/(access_events|authorization|denial|events|link_events|refusals)",
    r"controller/raft/\w+",
    r"controller/quorum/(roster|send_queue|wire)",
    r"controller/rpc/wire",
    r"controller/wire/\w+",
    r"common/io/memory_queue",
    r"replication/streams/(outbox|wire)",
    r"replication/replica/\w+",
    r"replication/(broker_session|checkpoint_schedule|copy_status|dir_plan|log_rules|partition_retries)",
    r"replication/unknown_producers",
    r"broker/audit/(queue|\w*changes|results)",
    r"broker/backup/compaction_pauses",
    r"broker/(access/refresh_schedule|network/graceful_close|requests/leader_view)",
    r"broker/membership/(foreign_calls|link_symptoms|slow_disk|stalls)",
    r"broker/shard/failing_partitions",
    r"services/groups/(any_group|classic/\w+|commits|effects|groups|offsets|parked_offsets|pending_offsets)",
    r"services/groups/(classic_requests|cluster|consumer/\w+|consumer_records|consumer_requests|journal)",
    r"services/groups/(assignment/\w+|share/\w+|share_\w+|streams/\w+|streams_\w+|tasks)",
    r"services/registry/(formats(/\w+)?|core|api|remote)/\w+",
    r"services/link/\w+",
    r"storage/tiering/(manifest|names)",
    r"services/share/(types|partition/\w+|state/(batches|config|records|requests|table))",
    r"services/transactions/(config|decisions|effects|progress|records|transactions)",
    r"common/(config|metadata)/\w+",
    r"common/security/\w+/\w+",
    r"storage/(retention|cleaner/(filter|gap|key_map|plan|purged|settled)|journal/(frame|space|sweep))",
    r"broker/(metrics/changes|monitor/probes|console/(charts|safety|timeline))",
    r"broker/(requests/produce_window|rpc/produce_queues)",
    r"client/(cluster/(addresses|liveness)|consumer/record_cursor|producer/(batch|record_buffer|send_queue)|wire/\w+)",
    r"cli/apply/(export|plan|plan_(acls|quotas|schemas|topics|users)|yaml_\w+)",
    r"common/kafka_client/(lag|quorum|search)",
    r"cli/(cluster/position|records/(filter|scan)|terminal/time_text)",
    r"cli/lab/(faults/fault_log|report/avoidable_outage|run/status_audit)",
    r"cli/lab/checker/(checker|client_waits|finals|history|reads|sends|trace|(group|key|replica|transaction)_checks)",
]
IMPURE = [
    (re.compile(r"#include <(thread|mutex|shared_mutex|condition_variable|random|chrono|fstream)>"),
     "includes <{}>"),
    (re.compile(r'#include "(absl/(?:time/clock|random|synchronization)[^"]*)"'), "includes {}"),
    (re.compile(r"((?:::|\b)(?:now|Now)\(\))"), "reads a clock: {}"),
    (re.compile(r"\b(random_device|BitGen|mt19937\w*)\b"), "draws randomness: {}"),
]
# A library that is heavy to compile stays out of headers, and with those whose work it does.
GRPC = re.compile(r'#\s*include [<"](grpc(?:pp)?/[^>"]*|[^>"]*\.grpc\.pb\.h)[>"]')
GRPC_IN = re.compile(
    r"(broker/(peers|rpc)|client/\w+|controller/(quorum|rpc)|common/io/transport(/direct)?|replication/streams)"
    r"/\w+\.cc")
# A client's pattern can cost any amount of time and memory, unless common/base/regex.h compiles it.
REGEX = re.compile(r'#\s*include [<"](re2/[^>"]*|regex|regex\.h)[>"]')
INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"', re.MULTILINE)
UNORDERED = re.compile(
    r"\b(?:std::unordered_(?:multi)?(?:map|set)|absl::(?:flat|node)_hash_(?:map|set))\s*<")
RANGE_FOR = re.compile(r"\bfor\s*\((?:[^;()]|\([^()]*\))*?:\s*([^;{}]+?)\)\s*(?:\{|\w|\*)")
COMMENT = re.compile(r"//[^\n]*|/\*.*?\*/", re.DOTALL)


def level_of(name, layers):
    for level, names in enumerate(layers):
        if name in names:
            return level
    return None


def layer_of(folder):
    return level_of(folder, LAYERS)


def folder_of(relative):
    """Returns the innermost folder of LAYERS or OUTSIDE that holds the path, or None."""
    return max((folder for folder in FOLDERS if relative.startswith(f"{folder}/")), key=len, default=None)


def room_of(relative):
    """Of a file in a folder that has rooms."""
    below = relative.removeprefix(f"{folder_of(relative)}/").split("/")
    return below[0] if len(below) > 1 else re.sub(r"(_test)?\.\w+$", "", below[0])


def sources(root):
    for folder in FOLDERS:
        for path in sorted((root / folder).rglob("*")):
            if path.suffix in (".h", ".cc") and folder_of(path.relative_to(root).as_posix()) == folder:
                yield folder, path


def line_of(text, position):
    return text.count("\n", 0, position) + 1


def include_violations(folder, text):
    if folder in OUTSIDE:
        return
    for match in INCLUDE.finditer(text):
        target = folder_of(match.group(1))
        level = layer_of(target)
        if target == folder:
            continue
        if target in OUTSIDE:
            yield match.start(), f"{folder} includes {match.group(1)}, which nothing may include"
        elif level is not None and level >= layer_of(folder):
            yield match.start(), f"{folder} includes {match.group(1)}, which is not below it"


def room_violations(folder, relative, text):
    if folder not in ROOMS or relative.endswith("_test.cc"):
        return
    room = room_of(relative)
    own = level_of(room, ROOMS[folder])
    if own is None:
        yield 0, f"{room} is no room of {folder}: see ROOMS in tests/layering.py"
        return
    for match in INCLUDE.finditer(text):
        if folder_of(match.group(1)) != folder or room_of(match.group(1)) == room:
            continue
        level = level_of(room_of(match.group(1)), ROOMS[folder])
        if level is None or level >= own:
            yield match.start(), f"{folder}/{room} includes {match.group(1)}, which is not below it"


def library_violations(folder, relative, text):
    if folder in OUTSIDE:
        return
    if relative != "common/base/regex.cc" and not relative.endswith("_test.cc"):
        for match in REGEX.finditer(text):
            yield match.start(), f"includes {match.group(1)}; compile patterns with common/base/regex.h"
    if GRPC_IN.fullmatch(relative):
        return
    for match in GRPC.finditer(text):
        yield match.start(), f"includes {match.group(1)}, which only {GRPC_IN.pattern} may"


def without_comments(text):
    return COMMENT.sub(lambda match: re.sub(r"[^\n]", " ", match.group(0)), text)


def declared_after(text, position):
    """The name that a declaration of the template type at position gives to its variable."""
    depth = 0
    for i in range(position, len(text)):
        if text[i] == "<":
            depth += 1
        elif text[i] == ">":
            depth -= 1
            if depth == 0:
                name = re.match(r"[\s&*]*(\w+)", text[i + 1:])
                return name.group(1) if name else None
    return None


def unordered_names(text):
    """Variables, members and functions of an unordered type, or of an alias of one."""
    names = set()
    for match in UNORDERED.finditer(text):
        alias = re.search(r"using\s+(\w+)\s*=\s*$", text[:match.start()])
        if alias:
            names |= set(re.findall(rf"\b{alias.group(1)}\b[\s&*]+(\w+)", text))
        else:
            names.add(declared_after(text, match.end() - 1))
    return names - {None}


def purity_violations(text, headers):
    code = without_comments(text)
    for pattern, said in IMPURE:
        for match in pattern.finditer(code):
            yield match.start(), said.format(match.group(1))
    # Their order differs between runs and machines, so what depends on it can't be replayed.
    names = unordered_names(code) | unordered_names(without_comments(headers))
    for match in RANGE_FOR.finditer(code):
        last = re.search(r"(\w+)\s*(?:\(\s*\))?\s*$", match.group(1))
        if last and last.group(1) in names:
            yield match.start(), f"iterates over an unordered container: {match.group(1).strip()}"


def is_pure(relative):
    stem = relative.rsplit(".", 1)[0]
    if stem.endswith(("_test", "_sim", "_bench")):
        return False
    return any(re.fullmatch(pattern, stem) for pattern in PURE)


def included_text(root, text):
    """Our own headers that text includes: they declare the members that it may iterate over."""
    paths = [root / match.group(1) for match in INCLUDE.finditer(text)]
    return "\n".join(path.read_text(encoding="utf-8") for path in paths if path.is_file())


def is_compiled(root, test):
    """Whether a CMakeLists.txt beside or above it names it: a merge may lose the line unseen."""
    lists = [root / folder / "CMakeLists.txt" for folder in test.relative_to(root).parents]
    name = re.compile(rf"(?<!\w){re.escape(test.name)}")
    return any(name.search(path.read_text(encoding="utf-8")) for path in lists if path.is_file())


def violations(root):
    for folder, path in sources(root):
        text = path.read_text(encoding="utf-8")
        relative = path.relative_to(root).as_posix()
        found = list(include_violations(folder, text))
        found += room_violations(folder, relative, text)
        found += library_violations(folder, relative, text)
        if is_pure(relative):
            found += purity_violations(text, included_text(root, text))
        if relative.endswith("_test.cc") and not is_compiled(root, path):
            found.append((0, "no CMakeLists.txt names this test"))
        for position, said in sorted(found):
            yield f"{relative}:{line_of(text, position)}: {said}"


def main():
    root = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else __file__).resolve()
    root = root if root.is_dir() else root.parents[1]
    found = list(violations(root))
    print("\n".join(found) if found else "every include and every pure core is in order")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
