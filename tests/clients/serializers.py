"""The schemas of the serializers' cases: in each format, an Order that refers to an Address.

schemas/formats.json describes them to the suites of all languages. MOLDAU_TEST_REGISTRY has the registry's URL; without
it, as with Apache Kafka, the suites leave these cases out.
"""

import dataclasses
import json
import os
import pathlib

URL = os.environ.get("MOLDAU_TEST_REGISTRY")
FOLDER = pathlib.Path(__file__).with_name("schemas")
# The broker then decodes what the serializer has encoded.
STRICT = {"value.schema.validation.strict": "true"}
INVALID_RECORD = 87


@dataclasses.dataclass(frozen=True)
class Format:
    type: str
    extension: str
    reference: str  # the name by which the Order refers to the Address
    incompatible: list[str]  # a replacement that changes the type of the field `cents`
    indexes: list[int]  # of the Order among Protobuf's messages
    payload: str  # ORDER in hexadecimal, for clients that leave the encoding to their user

    def text(self, name: str) -> str:
        return (FOLDER / f"{name}.{self.extension}").read_text(encoding="utf-8")

    def incompatible_order(self) -> str:
        old, new = self.incompatible
        return self.text("order").replace(old, new)


_DESCRIPTION = json.loads((FOLDER / "formats.json").read_text(encoding="utf-8"))
ORDER = _DESCRIPTION["order"]
FORMATS = {name: Format(**fields) for name, fields in _DESCRIPTION["formats"].items()}
