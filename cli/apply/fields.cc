#include "cli/apply/fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "common/base/contains.h"
#include "common/base/options.h"

namespace cli::apply {
namespace {

using NodeType = yaml::Node::Type;

std::string folded(std::string_view name) {
    std::string out = absl::AsciiStrToLower(std::string(name));
    std::erase_if(out, [](char c) { return c == '-' || c == '_'; });
    return out;
}

std::string suggestion(std::string_view word, const Names& known) {
    constexpr size_t max_listed = 16;
    // Strimzi's and Jikkou's name.
    if (word == "replicas") word = "replicationFactor";
    const std::string nearest =
        base::nearest_name(word, known, std::min<size_t>(word.size() / 4 + 1, 5));
    if (!nearest.empty()) return "did you mean '" + nearest + "'?";
    if (known.size() > max_listed) return "see docs/options.md";
    return fmt::format("use one of {}", fmt::join(known, ", "));
}

}  // namespace

const yaml::Node* Fields::find(std::string_view key) const {
    for (const auto& [name, value] : map_.entries)
        if (name->text == key) return value.get();
    return nullptr;
}

Source Fields::source_of(const yaml::Node& node) const {
    return fmt::format("{}:{}", file_, node.line);
}

Source Fields::source(std::string_view key) const {
    const yaml::Node* value = find(key);
    return source_of(value != nullptr ? *value : map_);
}

void Fields::reject(std::string_view key, const std::string& text) const {
    problems_.add(source(key), text);
}

bool Fields::check(std::string_view key, const base::Status& status) const {
    return problems_.check(source(key), status);
}

bool Fields::allow_only(const Names& known) const {
    bool is_valid = map_.type == NodeType::map;
    if (!is_valid)
        reject("", fmt::format("expected a map, with keys such as '{}:'", known.front()));
    for (const auto& [key, value] : map_.entries) {
        if (key->text.starts_with("x-") || base::contains(known, std::string_view(key->text)))
            continue;
        is_valid = false;
        // Without a space after the colon, the key includes its value, which may be a password.
        const std::string name = key->text.substr(0, key->text.find_first_of(":="));
        problems_.add(source_of(*key),
                      name == key->text
                          ? fmt::format("unknown key '{}'; {}", name, suggestion(name, known))
                          : fmt::format("write a colon and a space after '{}'", name));
    }
    return is_valid;
}

bool Fields::require(const Names& keys) const {
    const auto missing = std::ranges::find_if(keys, [&](auto key) { return !has(key); });
    if (missing != keys.end()) reject("", fmt::format("this entry needs '{}'", *missing));
    return missing == keys.end();
}

std::optional<std::string> Fields::scalar(std::string_view key, const yaml::Node& node) const {
    if (node.type == NodeType::scalar && !node.text.empty()) return node.text;
    if (node.type == NodeType::list || node.type == NodeType::map)
        reject(key, fmt::format(
                        "'{}' must be one value; quote it, or write it as a block after '|'", key));
    else reject(key, fmt::format("'{}' has no value; give one, or remove the key", key));
    return std::nullopt;
}

std::optional<std::string> Fields::text(std::string_view key) const {
    const yaml::Node* node = find(key);
    return node != nullptr ? scalar(key, *node) : std::nullopt;
}

std::vector<std::string> Fields::texts(std::string_view key) const {
    std::vector<std::string> out;
    const auto add = [&](const yaml::Node& node) {
        if (auto value = scalar(key, node)) out.push_back(*std::move(value));
    };
    const yaml::Node* node = find(key);
    if (node == nullptr) return out;
    if (node->type != NodeType::list) add(*node);
    for (const yaml::NodePtr& item : node->items) add(*item);
    return out;
}

std::optional<std::string> Fields::choice(std::string_view key, const Names& known) const {
    if (!text(key)) return std::nullopt;
    const auto found = choices(key, known);
    return found.empty() ? std::nullopt : std::optional(found.front());
}

std::vector<std::string> Fields::choices(std::string_view key, const Names& known) const {
    if (has(key) && find(key)->type == NodeType::list && find(key)->items.empty())
        reject(key, fmt::format("'{}' is empty; {}", key, suggestion("", known)));
    std::vector<std::string> out;
    for (const std::string& value : texts(key)) {
        const auto found = std::ranges::find(known, folded(value), folded);
        if (found != known.end()) out.emplace_back(*found);
        else
            reject(key,
                   fmt::format("'{}' can't be '{}'; {}", key, value, suggestion(value, known)));
    }
    return out;
}

std::optional<int32_t> Fields::count(std::string_view key, int32_t max) const {
    const auto value = text(key);
    if (!value) return std::nullopt;
    int32_t number = 0;
    if (absl::SimpleAtoi(plain_integer(*value), &number) && number >= 1 && number <= max)
        return number;
    reject(key,
           fmt::format("'{}' must be a whole number from 1 to {}, not '{}'", key, max, *value));
    return std::nullopt;
}

std::optional<std::string> Fields::path(std::string_view key) const {
    const auto value = text(key);
    if (!value) return std::nullopt;
    return (std::filesystem::path(file_).parent_path() / *value).string();
}

std::optional<Fields> Fields::map(std::string_view key) const {
    const yaml::Node* node = find(key);
    if (node == nullptr || node->type == NodeType::null) return std::nullopt;
    return Fields(*node, file_, problems_);
}

std::vector<Fields> Fields::maps(std::string_view key) const {
    std::vector<Fields> out;
    const yaml::Node* node = find(key);
    if (node == nullptr || node->type == NodeType::null) return out;
    if (node->type != NodeType::list)
        reject(key, fmt::format("'{}' must be a list; begin each entry with '- '", key));
    for (const yaml::NodePtr& item : node->items) out.emplace_back(*item, file_, problems_);
    return out;
}

std::string plain_integer(const std::string& text) {
    // "1.000" may mean a thousand.
    if (text.find_first_of("_eE") == std::string::npos) return text;
    std::string digits = text;
    std::erase(digits, '_');
    double number = 0;
    const bool is_exact = absl::SimpleAtod(digits, &number) && std::abs(number) < 0x1p53 &&
                          number == std::floor(number);
    return is_exact ? std::to_string(static_cast<int64_t>(number)) : text;
}

}  // namespace cli::apply
