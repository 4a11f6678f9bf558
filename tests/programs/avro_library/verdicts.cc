// avro_verdicts: the schema registry's results for each line of standard input.
// tests/programs/test_avro_library.py describes the columns.
#include <iostream>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "services/registry/formats/avro/avro.h"

namespace {

using registry::Schema;

base::Result<registry::SchemaPtr> parse(const std::string& reference, const std::string& text) {
    std::vector<registry::ResolvedReference> references;
    if (!reference.empty()) references.push_back({"shared", reference});
    return registry::parse_avro({text, references}, {});
}

std::string verdict(const Schema& reader, const Schema& writer, bool reader_is_new) {
    registry::Budget budget;
    const auto found = reader.incompatibilities(writer, {.reader_is_new = reader_is_new}, budget);
    if (!found.ok()) return base::message(found.status());
    return found->empty() ? "compatible" : "incompatible";
}

std::vector<std::string> results(const std::vector<std::string>& columns) {
    const auto parsed = parse(columns.at(0), columns.at(1));
    if (!parsed.ok()) return {base::message(parsed.status())};
    const Schema& older = **parsed;
    const auto payload = older.from_json(columns.at(4), "");
    const auto json = older.to_json(base::as_bytes(absl::HexStringToBytes(columns.at(3))));
    std::vector<std::string> row = {
        payload.ok() ? absl::BytesToHexString(std::string(base::as_text(*payload)))
                     : base::message(payload.status()),
        json.ok() ? *json : base::message(json.status()), older.canonical_text(),
        older.resolved_text()};
    if (const auto newer = parse(columns[0], columns[2]); newer.ok())
        row.insert(row.end(), {(*newer)->canonical_text(), verdict(**newer, older, true),
                               verdict(older, **newer, false)});
    else row.insert(row.end(), {"invalid", "", ""});
    return row;
}

}  // namespace

int main() {
    for (std::string line; std::getline(std::cin, line);)
        std::cout << absl::StrJoin(results(absl::StrSplit(line, '\t')), "\t") << '\n';
}
