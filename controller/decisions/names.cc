#include "controller/decisions/names.h"

#include <algorithm>

#include "common/base/utf8.h"
#include "common/metadata/image.h"

namespace controller {

namespace {

constexpr size_t kLongest = 249;  // leaves room for "-partition.suffix" in a file name of 255

bool legal(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
}

}  // namespace

std::optional<std::string> refused_name(std::string_view name) {
    const auto refused = [](const std::string& why) { return "Topic name is invalid: " + why; };
    const auto quoted = [name] {
        return "'" + std::string(base::utf8_prefix(name, kLongest)) + "'";
    };
    if (name.empty()) return refused("the empty string is not allowed");
    if (name == "." || name == "..") return refused(quoted() + " is not allowed");
    if (name.size() > kLongest)
        return refused("the length of " + quoted() + " is longer than the max allowed length " +
                       std::to_string(kLongest));
    if (!std::ranges::all_of(name, legal))
        return refused(quoted() +
                       " contains one or more characters other than ASCII alphanumerics, '.', '_' "
                       "and '-'");
    if (name == "__cluster_metadata") return refused(quoted() + " is reserved");
    return std::nullopt;
}

bool collide(std::string_view a, std::string_view b) {
    return a.size() == b.size() && metadata::collision_key(a) == metadata::collision_key(b);
}

}  // namespace controller
