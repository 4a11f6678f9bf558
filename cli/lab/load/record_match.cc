#include "cli/lab/load/record_match.h"

#include <nlohmann/json.hpp>
#include <vector>

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace lab::load {
namespace {

std::optional<std::string> json_field(std::string_view text, const std::string& path) {
    // The wire format of a schema registry begins with a zero and the schema's id.
    constexpr size_t schema_prefix_bytes = 5;
    if (text.size() > schema_prefix_bytes && text.front() == '\0')
        text.remove_prefix(schema_prefix_bytes);
    const auto document = nlohmann::json::parse(text, nullptr, false);
    const nlohmann::json* at = &document;
    for (const auto name : absl::StrSplit(path, '.')) {
        const auto found = at->find(std::string(name));
        if (found == at->end()) return std::nullopt;
        at = &*found;
    }
    if (at->is_string()) return at->get<std::string>();
    return at->is_number() ? std::optional(at->dump()) : std::nullopt;
}

std::string json_quoted(const std::string& text) {
    return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

base::Result<RecordMatch> RecordMatch::parse(const std::string& text) {
    RecordMatch out;
    if (text == "key") return out;
    absl::string_view name = text;
    if (absl::ConsumePrefix(&name, "header:")) out.kind_ = Kind::header;
    else if (absl::ConsumePrefix(&name, "field:")) out.kind_ = Kind::field;
    if (out.kind_ == Kind::key || name.empty())
        return base::invalid("--match " + text + " is none of key, header:NAME and field:NAME");
    out.name_ = std::string(name);
    return out;
}

std::string RecordMatch::text() const {
    if (kind_ == Kind::key) return "key";
    return (kind_ == Kind::header ? "header " : "field ") + name_;
}

std::optional<std::string> RecordMatch::id_of(const cli::RecordView& record) const {
    if (kind_ == Kind::key) return std::optional<std::string>(record.key);
    if (kind_ == Kind::field) return json_field(record.value.value_or(""), name_);
    for (const auto& header : record.headers)
        if (header.name == name_) return std::optional<std::string>(header.value);
    return std::nullopt;
}

std::optional<std::string> RecordMatch::id_of(const cli::InputRecord& record) const {
    cli::RecordView view{.key = record.key, .value = record.value};
    for (const auto& header : record.headers) view.headers.push_back({header.name, header.value});
    return id_of(view);
}

std::string RecordMatch::default_record() const {
    const std::vector<std::string> path = absl::StrSplit(kind_ == Kind::field ? name_ : "id", '.');
    std::string out = R"({"key": "{n}", "value": )";
    for (const std::string& name : path) out += "{" + json_quoted(name) + ": ";
    out += "{n}" + std::string(path.size(), '}');
    if (kind_ == Kind::header)
        out += R"(, "headers": [{"name": )" + json_quoted(name_) + R"(, "value": "{n}"}])";
    return out + "}";
}

}  // namespace lab::load
