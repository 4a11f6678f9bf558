"""Random Avro schemas, changes to them, and records. A type is a graph of Node, written as JSON only at the end."""

import copy
import dataclasses
import json
import random
from typing import Any

PRIMITIVES = ("null", "boolean", "int", "long", "float", "double", "bytes", "string")
NAMED = ("record", "enum", "fixed")
SPACES = ("", "shop", "shop", "org.example")
TEXTS = ("", "plain", 'quote " and \\ /', "tab\tline\n\x01\x1f\x7f", "žluťoučký €")
# Java writes a float as a double, and drops the sign of its zero. These have the same text either way.
REALS = (0.0, 1.5, -100.0, 0.25, 2.0**-10, 2.0**23, 1e7, -3e9)
PROPERTIES = (("logicalType", "date"), ("z", {"b": [1, None, True], "a": 1e-4}), ("connect.name", "a.é"),
              ("big", 2**63 - 1), ("ratio", 12345678.9))
Json = Any


@dataclasses.dataclass(eq=False)
class Node:
    kind: str
    name: str = ""
    space: str = ""
    attributes: dict[str, Json] = dataclasses.field(default_factory=dict)
    # The element, the branches, or the fields, each of which has the kind "field" and its type as its only child.
    children: list[Node] = dataclasses.field(default_factory=list)

    def label(self) -> str:
        return f"{self.space}.{self.name}".lstrip(".") if self.name else self.kind


def reachable(root: Node) -> list[Node]:
    nodes = [root]
    for node in nodes:
        nodes += [child for child in dict.fromkeys(node.children) if child not in nodes]
    return nodes


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.names = 0
        self.complete: list[Node] = []

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def fresh(self, prefix: str) -> str:
        self.names += 1
        return f"{prefix}{self.names}"

    def case(self) -> tuple[str, str, str, str]:
        """A referenced schema or "", a schema, a changed copy, and a record of the first as JSON."""
        shared = self.named("record", 2, []) if self.chance(0.2) else None
        old = self.named("record", 0, []) if self.chance(0.8) else self.type(0, [], exclude="bytes")
        known = reachable(shared) if shared else []
        new = copy.deepcopy(old, {id(node): node for node in known})
        for _ in range(self.random.randint(1, 3)):
            # A change must not reuse a type that another change may have broken, or one of the old schema.
            self.complete = [node for node in known if node.kind in NAMED]
            if nodes := [node for node in reachable(new) if node not in known]:
                self.change(self.random.choice(nodes))
        texts = [json.dumps(self.written(root, "", set(known))) for root in (old, new)]
        reference = json.dumps(self.written(shared, "", set())) if shared else ""
        return reference, texts[0], texts[1], json.dumps(self.value(old, 0, wrapped=True))

    def type(self, depth: int, enclosing: list[Node], exclude: str = "") -> Node:
        if depth > 0 and self.complete and self.chance(0.15):
            return self.random.choice(self.complete)
        kinds = [*PRIMITIVES, "enum", "enum", "fixed"]
        if depth < 3:
            kinds += ["record", "record", "array", "map", "union", "union", "union", "union"]
        kind = self.random.choice([kind for kind in kinds if kind != exclude])
        if kind in NAMED:
            return self.named(kind, depth, enclosing)
        if kind == "union":
            return self.union(depth, enclosing)
        children = [] if kind in PRIMITIVES else [self.type(depth + 1, enclosing)]
        return Node(kind, attributes=self.properties(), children=children)

    def union(self, depth: int, enclosing: list[Node]) -> Node:
        branches = [self.type(depth + 1, enclosing, exclude="union") for _ in range(self.random.randint(1, 3))]
        # Java can't resolve a recursive name without a namespace from inside another namespace.
        if (recursive := [record for record in enclosing if record.space]) and self.chance(0.4):
            branches = [Node("null"), self.random.choice(recursive), *branches]
        return Node("union", children=list({branch.label(): branch for branch in branches}.values()))

    def named(self, kind: str, depth: int, enclosing: list[Node]) -> Node:
        node = Node(kind, self.fresh("T"), self.random.choice(SPACES), self.properties() | self.annotations())
        if kind == "record":
            count = self.random.randint(0 if enclosing else 1, 4)
            node.children = [self.field(depth + 1, [*enclosing, node]) for _ in range(count)]
        elif kind == "enum":
            node.attributes["symbols"] = self.random.sample("ABCDE", self.random.randint(1, 4))
            if self.chance(0.3):
                node.attributes["default"] = node.attributes["symbols"][0]
        else:
            node.attributes["size"] = self.random.randint(0, 3)
        # A type that contains an unfinished record could not be reused without an endless value.
        if not any(record in reachable(node) for record in enclosing):
            self.complete.append(node)
        return node

    def field(self, depth: int, enclosing: list[Node]) -> Node:
        type_ = self.type(depth, enclosing)
        node = Node("field", self.fresh("f"), attributes=self.properties() | self.annotations(), children=[type_])
        if self.chance(0.1):
            node.attributes["order"] = self.random.choice(("ascending", "descending", "IGNORE"))
        if self.chance(0.4) and not any(record in reachable(type_) for record in enclosing):
            node.attributes["default"] = self.value(type_, 0, wrapped=False)
        return node

    def properties(self) -> dict[str, Json]:
        return dict(self.random.sample(PROPERTIES, self.random.choice((0, 0, 0, 1, 2))))

    def annotations(self) -> dict[str, Json]:
        doc = {"doc": self.random.choice(TEXTS)} if self.chance(0.2) else {}
        return doc | ({"aliases": [self.fresh("z"), self.fresh("shop.a")]} if self.chance(0.1) else {})

    def value(self, node: Node, depth: int, wrapped: bool) -> Json:
        def inner(child: Node) -> Json:
            return self.value(child, depth + 1, wrapped)

        choice, count = self.random.choice, self.random.randint(0, 2)
        match node.kind:
            case "record":
                return {field.name: inner(field.children[0]) for field in node.children}
            case "array":
                return [inner(node.children[0]) for _ in range(count)]
            case "map":
                return {key: inner(node.children[0]) for key in self.random.sample(TEXTS, count)}
            case "union":
                branch = choice(node.children) if depth < 5 else node.children[0]
                return {branch.label(): inner(branch)} if wrapped and branch.kind != "null" else inner(branch)
            case "enum":
                return choice(node.attributes["symbols"])
            case "bytes" | "fixed":
                return self.random.randbytes(node.attributes.get("size", count)).decode("latin-1")
            case "int" | "long":
                limit = 2**31 if node.kind == "int" else 2**63
                return choice((0, -1, 64, limit - 1, -limit, self.random.randrange(limit)))
        return choice({"null": [None], "boolean": [True, False], "string": TEXTS}.get(node.kind, REALS))

    def change(self, node: Node) -> None:
        """The result may be invalid."""
        if node.name and self.chance(0.3):
            self.rename(node)
        elif node.kind == "enum":
            symbols = set(node.attributes["symbols"]) ^ {self.random.choice("ABCDE")}
            node.attributes["symbols"] = sorted(symbols)
        elif node.kind == "fixed":
            node.attributes["size"] = self.random.randint(-1, 3)
        elif node.kind in PRIMITIVES:
            node.kind = self.random.choice(PRIMITIVES)
        elif node.kind in ("record", "union") and node.children and self.chance(0.5):
            self.random.shuffle(node.children)
            node.children.pop()
        elif node.kind in ("record", "union"):
            node.children.append(self.field(2, []) if node.kind == "record" else self.type(2, []))
        elif node.children[0].kind == "union" and node.children[0].children:
            node.children = [self.random.choice(node.children[0].children)]
        elif self.chance(0.5):
            node.children = [Node("union", children=[Node("null"), *node.children])]
        else:
            node.children = [self.type(2, [])]

    def rename(self, node: Node) -> None:
        old_name = self.random.choice((node.label(), node.name))
        if node.kind != "field" and self.chance(0.4):
            node.space = "moved"
        # Java takes a field whose alias is its own name for two fields.
        if node.kind == "field" or self.chance(0.8):
            node.name = self.fresh(self.random.choice("n" * 20 + "-9"))
        if self.chance(0.6):
            # The second alias may be another field's name.
            node.attributes["aliases"] = [old_name, f"f{self.random.randint(1, self.names)}"]

    def written(self, node: Node, space: str, defined: set[Node]) -> Json:
        """One of the many ways to write the type."""
        if node in defined:
            return node.name if node.space == space and self.chance(0.5) else node.label()
        if node.kind in PRIMITIVES and not node.attributes and self.chance(0.9):
            return node.kind
        attributes = {"type": node.kind, **node.attributes}
        if node.kind in NAMED:
            defined.add(node)
            attributes["name"] = node.name
            if node.space and self.chance(0.3):
                attributes["name"] = node.label()
            elif node.space != space or self.chance(0.3):
                attributes["namespace"] = node.space
            space = node.space
        children = [self.written(child, space, defined) for child in node.children]
        if node.kind == "union":
            return children
        if node.kind == "record":
            attributes["fields"] = children
        elif node.kind == "field":
            attributes |= {"name": node.name, "type": children[0]}
        elif children:
            attributes["items" if node.kind == "array" else "values"] = children[0]
        return dict(self.random.sample(list(attributes.items()), len(attributes)))
