#include "services/registry/remote/diff.h"

#include <fmt/core.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>
#include <utility>

#include "common/base/text_file.h"

namespace registry::remote {
namespace {

using Lines = std::span<const std::string_view>;

constexpr size_t kLineWidth = 100;
constexpr size_t kMaxDiffCells = 4'000'000;

void append_key(std::string& out, const OrderedJson& parent, const std::string& key) {
    if (!parent.is_object()) return;
    append_json_string(out, key);
    out += ": ";
}

/// Stops early once `out` is longer than a line.
void append_on_one_line(std::string& out, const OrderedJson& value) {
    if (!value.is_structured()) return append_json(out, value);
    out += value.is_object() ? '{' : '[';
    const char* separator = "";
    for (const auto& item : value.items()) {
        if (out.size() > kLineWidth) return;
        out += std::exchange(separator, ", ");
        append_key(out, value, item.key());
        append_on_one_line(out, item.value());
    }
    out += value.is_object() ? '}' : ']';
}

void append_indented(std::string& out, const OrderedJson& value, size_t depth) {
    if (!value.is_structured() || value.empty()) return append_json(out, value);
    // The fields of a record and the properties of an object are at depth 2.
    if (depth >= 2) {
        std::string line;
        append_on_one_line(line, value);
        if (2 * depth + line.size() <= kLineWidth) {
            out += line;
            return;
        }
    }
    out += value.is_object() ? '{' : '[';
    const char* separator = "\n";
    for (const auto& item : value.items()) {
        out.append(std::exchange(separator, ",\n")).append(2 * depth + 2, ' ');
        append_key(out, value, item.key());
        append_indented(out, item.value(), depth + 1);
    }
    out.append("\n").append(2 * depth, ' ').append(value.is_object() ? "}" : "]");
}

std::string compared_text(const RegisteredSchema& schema) {
    std::string out = readable_text(schema);
    for (const auto& [name, subject, version] : schema.references)
        out += fmt::format("reference {}: {}\n", name, version_text({subject, version}));
    if (!schema.metadata.empty()) out += "metadata: " + schema.metadata + "\n";
    if (!schema.rule_set.empty()) out += "rules: " + schema.rule_set + "\n";
    return out;
}

std::vector<std::string_view> split_lines(std::string_view text) {
    std::vector<std::string_view> out;
    while (!text.empty()) out.push_back(base::take_line(text));
    return out;
}

bool same_line(std::string_view a, std::string_view b) {
    if (a.ends_with(',')) a.remove_suffix(1);
    if (b.ends_with(',')) b.remove_suffix(1);
    return a == b;
}

void append_lines(std::vector<DiffLine>& out, char mark, Lines lines) {
    for (const std::string_view line : lines) out.push_back({mark, std::string(line)});
}

/// By a longest common subsequence.
void append_changes(std::vector<DiffLine>& out, Lines from, Lines to) {
    size_t i = 0, j = 0;
    const size_t width = to.size() + 1, cells = (from.size() + 1) * width;
    if (cells <= kMaxDiffCells) {
        std::vector<uint16_t> table(cells);  // the shorter side has at most 2,000 lines
        const auto common = [&](size_t a, size_t b) -> uint16_t& { return table[a * width + b]; };
        for (size_t a = from.size(); a-- > 0;)
            for (size_t b = to.size(); b-- > 0;)
                common(a, b) = same_line(from[a], to[b])
                                   ? static_cast<uint16_t>(common(a + 1, b + 1) + 1)
                                   : std::max(common(a + 1, b), common(a, b + 1));
        while (i < from.size() && j < to.size()) {
            const bool same = same_line(from[i], to[j]);
            if (!same && common(i + 1, j) >= common(i, j + 1)) {
                out.push_back({'-', std::string(from[i++])});
                continue;
            }
            out.push_back({same ? ' ' : '+', std::string(to[j++])});
            if (same) ++i;
        }
    }
    append_lines(out, '-', from.subspan(i));
    append_lines(out, '+', to.subspan(j));
}

}  // namespace

std::string readable_text(const RegisteredSchema& schema) {
    std::string out;
    if (schema.type != SchemaType::Protobuf) {
        const Limits limits;
        const JsonOptions options{
            .max_depth = limits.max_depth,
            .max_nodes = limits.max_nodes,
            .real_as_text = [](std::string_view literal) { return std::string(literal); }};
        const auto json = parse_json(schema.text, options);
        if (json.ok()) append_indented(out, *json, 0);
    }
    if (out.empty()) out = schema.text;
    if (!out.ends_with('\n')) out += '\n';
    return out;
}

std::vector<DiffLine> diff_lines(std::string_view from, std::string_view to) {
    const auto old_lines = split_lines(from), new_lines = split_lines(to);
    const size_t shorter = std::min(old_lines.size(), new_lines.size());
    size_t head = 0, tail = 0;
    while (head < shorter && same_line(old_lines[head], new_lines[head])) ++head;
    while (head + tail < shorter && same_line(old_lines[old_lines.size() - 1 - tail],
                                              new_lines[new_lines.size() - 1 - tail]))
        ++tail;
    const auto middle = [&](Lines all) { return all.subspan(head, all.size() - head - tail); };
    std::vector<DiffLine> out;
    append_lines(out, ' ', Lines(new_lines).first(head));
    append_changes(out, middle(old_lines), middle(new_lines));
    append_lines(out, ' ', Lines(new_lines).last(tail));
    return out;
}

std::vector<DiffLine> diff_schemas(const RegisteredSchema& from, const RegisteredSchema& to) {
    return diff_lines(compared_text(from), compared_text(to));
}

}  // namespace registry::remote
