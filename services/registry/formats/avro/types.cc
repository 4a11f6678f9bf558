#include "services/registry/formats/avro/types.h"

#include <fmt/core.h>

#include <array>

namespace registry::avro {
namespace {

constexpr std::array<std::string_view, 14> kKindNames = {
    "null",   "boolean", "int", "long",  "float",  "double", "bytes",
    "string", "array",   "map", "union", "record", "enum",   "fixed"};

}  // namespace

std::string_view kind_name(Kind kind) { return kKindNames[static_cast<size_t>(kind)]; }

std::optional<Kind> kind_named(std::string_view name) {
    for (size_t i = 0; i < kKindNames.size(); ++i)
        if (kKindNames[i] == name) return static_cast<Kind>(i);
    return std::nullopt;
}

Name Name::parse(std::string_view text, std::string_view enclosing) {
    const size_t dot = text.rfind('.');
    if (dot == std::string_view::npos) return {enclosing, text};
    return {text.substr(0, dot), text.substr(dot + 1)};
}

std::string Name::full() const {
    return space.empty() ? std::string(simple) : fmt::format("{}.{}", space, simple);
}

std::optional<size_t> Type::position(std::string_view simple) const {
    const auto found = positions.find({.simple = simple});
    if (found == positions.end()) return std::nullopt;
    return found->second;
}

const Type* Type::branch(const Name& branch_name) const {
    const auto found = positions.find(branch_name);
    return found == positions.end() ? nullptr : branches[found->second];
}

std::string type_text(const Type& type) {
    if (is_named(type.kind)) return fmt::format("{} {}", kind_name(type.kind), type.name.full());
    if (type.kind != Kind::Union) return std::string(type.name.simple);
    std::vector<std::string_view> names;
    for (const Type* branch : type.branches) names.push_back(branch->name.simple);
    return fmt::format("[{}]", short_list(names));
}

std::string short_list(const std::vector<std::string_view>& names) {
    constexpr size_t kMaxNames = 8;
    std::string text;
    for (size_t i = 0; i < names.size(); ++i) {
        if (i == kMaxNames) return fmt::format("{} and {} more", text, names.size() - i);
        if (i > 0) text += ", ";
        text += names[i];
    }
    return text;
}

std::string path_text(const Type& root, const std::vector<Step>& steps) {
    constexpr size_t kMaxSteps = 16;
    std::string text(root.name.simple);
    const size_t first = steps.size() > kMaxSteps ? steps.size() - kMaxSteps : 0;
    if (first > 0) text += "(...)";
    for (size_t i = first; i < steps.size(); ++i) {
        const Step& step = steps[i];
        if (!step.field.empty()) text += fmt::format(".{}", step.field);
        else text += step.index ? fmt::format("[{}]", *step.index) : "[]";
    }
    return text;
}

}  // namespace registry::avro
