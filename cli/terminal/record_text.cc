#include "cli/terminal/record_text.h"

#include <charconv>
#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "cli/terminal/output.h"
#include "common/base/utf8.h"

namespace cli {
namespace {

void put(Json& to, const std::string& name, const std::optional<std::string_view>& bytes) {
    if (!bytes) to[name] = nullptr;
    else if (base::valid_utf8(*bytes)) to[name] = std::string(*bytes);
    else to[name + "_base64"] = absl::Base64Escape({bytes->data(), bytes->size()});
}

/// Appends the members of `object`, each after a comma.
void append_members(std::string& line, const Json& object) {
    const std::string text = object.dump(-1, ' ', false, Json::error_handler_t::replace);
    line.append(",").append(text, 1, text.size() - 2);
}

/// Decoded JSON is not parsed again, which could round its numbers.
void append_part(std::string& line, const std::string& name,
                 const std::optional<std::string_view>& bytes,
                 const std::optional<SchemaTag>& tag) {
    Json members;
    if (tag && bytes) {
        line.append(",\"").append(name).append("\":").append(*bytes);
        members[name + "_schema_id"] = tag->id;
        if (!tag->message.empty()) members[name + "_message"] = tag->message;
    } else {
        put(members, name, bytes);
    }
    append_members(line, members);
}

std::string headers_text(const RecordView& record) {
    std::string out;
    for (const RecordView::Header& h : record.headers) {
        if (!out.empty()) out += ',';
        out += h.name;
        out += '=';
        out += h.value.value_or("NULL");
    }
    return out;
}

std::string size_text(const std::optional<std::string_view>& bytes) {
    return bytes ? std::to_string(bytes->size()) : "-1";
}

/// Empty if the record has no such field.
std::optional<std::string> field(const RecordView& record, char letter) {
    switch (letter) {
        case 't':
            return std::string(record.topic);
        case 'p':
            return std::to_string(record.partition);
        case 'o':
            return std::to_string(record.offset);
        case 'T':
            return std::to_string(record.timestamp);
        case 'k':
            return std::string(record.key.value_or(""));
        case 'K':
            return size_text(record.key);
        case 'S':
            return size_text(record.value);
        case 's':
        case 'v':
            return std::string(record.value.value_or(""));
        case 'h':
            return headers_text(record);
        case 'd':
            if (!record.delivery_count) return std::nullopt;
            return std::to_string(*record.delivery_count);
        case '%':
            return "%";
        default:
            return std::nullopt;
    }
}

/// The byte of a leading \xNN.
std::optional<char> hex_escape(std::string_view text) {
    if (!text.starts_with("\\x") || text.size() < 4) return std::nullopt;
    uint8_t byte = 0;
    const char* const end = text.data() + 4;
    if (std::from_chars(text.data() + 2, end, byte, 16).ptr != end) return std::nullopt;
    return static_cast<char>(byte);
}

std::string escaped(char letter) {
    switch (letter) {
        case 'r':
            return "\r";
        case 'n':
            return "\n";
        case 't':
            return "\t";
        case '\\':
            return "\\";
        default:
            return {'\\', letter};
    }
}

}  // namespace

std::string displayable_lines(std::string_view text) {
    std::string out;
    while (true) {
        const size_t end = text.find_first_of("\n\t");
        out += displayable(text.substr(0, end));
        if (end == std::string_view::npos) return out;
        out += text[end];
        text.remove_prefix(end + 1);
    }
}

std::string record_json(const RecordView& record) {
    Json out{{"topic", std::string(record.topic)},
             {"partition", record.partition},
             {"offset", record.offset},
             {"timestamp", record.timestamp}};
    if (record.delivery_count) out["delivery_count"] = *record.delivery_count;
    std::string line = out.dump(-1, ' ', false, Json::error_handler_t::replace);
    line.pop_back();
    append_part(line, "key", record.key, record.key_schema);
    append_part(line, "value", record.value, record.value_schema);
    Json headers = Json::array();
    for (const RecordView::Header& h : record.headers) {
        Json one{{"name", std::string(h.name)}};
        if (!base::valid_utf8(h.name)) put(one, "name", h.name);
        put(one, "value", h.value);
        headers.push_back(std::move(one));
    }
    append_members(line, {{"headers", std::move(headers)}});
    return line + "}\n";
}

base::Status check_record_format(std::string_view format, bool has_delivery_count) {
    // rpk takes "json" as a format, and modifiers in braces.
    if (format == "json") return base::invalid("--format takes a template\nFor JSON: -o json");
    RecordView sample;
    if (has_delivery_count) sample.delivery_count = 1;
    for (size_t at = format.find_first_of("%\\"); at != std::string_view::npos;
         at = format.find_first_of("%\\", at + 2)) {
        const std::string_view rest = format.substr(at);
        if (rest.size() == 1 || rest.front() != '%') continue;
        if (rest.starts_with("%v{") || rest.starts_with("%h{%"))
            return base::invalid(
                "--format: " + std::string(rest.substr(0, 2)) +
                " takes no modifier in braces\nFor binary values and headers: -o json");
        if (!field(sample, rest[1]))
            return base::invalid("--format: '" + displayable(rest.substr(0, 2)) +
                                 "' is not a placeholder here\nUse %% for a percent sign, " +
                                 std::string(record_format_help) + ".");
    }
    return base::ok();
}

std::string record_text(const RecordView& record, std::string_view format, bool for_terminal) {
    const auto shown = [&](char letter) {
        std::string text = field(record, letter).value_or("");
        if (for_terminal) return displayable_lines(text);
        return text;
    };
    std::string out;
    for (size_t i = 0; i < format.size(); ++i) {
        if (const auto byte = hex_escape(format.substr(i))) {
            out += *byte;
            i += 3;
            continue;
        }
        const bool last = i + 1 == format.size();
        if (format[i] == '%' && !last) out += shown(format[++i]);
        else if (format[i] == '\\' && !last) out += escaped(format[++i]);
        else out += format[i];
    }
    return out;
}

}  // namespace cli
