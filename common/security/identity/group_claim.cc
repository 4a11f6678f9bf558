#include "common/security/identity/group_claim.h"

#include <set>

#include <nlohmann/json.hpp>

namespace identity {
namespace {

/// Null if it is absent. The depth is bounded by the dots in `path`.
const nlohmann::json* find_claim(const nlohmann::json& object, std::string_view path) {
    if (!object.is_object()) return nullptr;
    if (const auto whole = object.find(std::string(path)); whole != object.end()) return &*whole;
    for (size_t dot = path.find('.'); dot < path.size(); dot = path.find('.', dot + 1)) {
        const auto outer = object.find(std::string(path.substr(0, dot)));
        if (outer == object.end()) continue;
        if (const auto* inner = find_claim(*outer, path.substr(dot + 1))) return inner;
    }
    return nullptr;
}

/// OpenID Connect's distributed claims: Entra ID sends a link instead of more than 200 groups.
bool is_distributed(const nlohmann::json& claims, std::string_view path) {
    return find_claim(claims, "_claim_names." + std::string(path)) != nullptr;
}

}  // namespace

base::Result<std::vector<std::string>> groups_in_claim(const nlohmann::json& claims,
                                                       std::string_view path) {
    const auto invalid = [path](const std::string& why) {
        return base::invalid("the token's claim " + std::string(path) + " " + why);
    };
    const std::string remedy = "; have the issuer include only the groups that ACLs name";
    if (is_distributed(claims, path)) return invalid("is a link to the groups" + remedy);
    const auto* claim = find_claim(claims, path);
    if (claim == nullptr) return std::vector<std::string>();
    if (claim->is_object()) return invalid("is neither a string nor a list of strings");
    std::set<std::string> groups;
    size_t bytes = 0;
    // A single value iterates as a list of one, and null as an empty list.
    for (const auto& one : *claim) {
        if (!one.is_string()) return invalid("is neither a string nor a list of strings");
        const auto& name = one.get_ref<const std::string&>();
        if (name.size() > kMaxGroupNameBytes)
            return invalid("has a name longer than 256 bytes" + remedy);
        if (!name.empty() && groups.insert(name).second) bytes += name.size();
        if (groups.size() > kMaxGroups || bytes > kMaxGroupBytes)
            return invalid("has more than 200 groups or 12 KiB of names" + remedy);
    }
    return std::vector<std::string>(groups.begin(), groups.end());
}

}  // namespace identity
