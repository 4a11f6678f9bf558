#include "common/security/rights/acls.h"

#include <algorithm>
#include <bit>
#include <tuple>
#include <utility>

#include "common/base/check.h"

namespace rights {

namespace {

auto order(const Pattern& p) {
    return std::tuple(p.type, std::string_view(p.name), p.kind == PatternType::literal);
}

auto order(const Acls::Entry& e) {
    return std::pair<std::string_view, std::string_view>(e.principal, e.host);
}

auto lower_bound_entry(const std::vector<Acls::Entry>& entries, std::string_view principal,
                       std::string_view host) {
    return std::ranges::lower_bound(entries, std::pair(principal, host), {},
                                    [](const Acls::Entry& e) { return order(e); });
}

void change(std::vector<Acls::Entry>& entries, Acl&& acl, bool add) {
    const auto at =
        entries.begin() + (lower_bound_entry(entries, acl.principal, acl.host) - entries.cbegin());
    const bool found =
        at != entries.end() && at->principal == acl.principal && at->host == acl.host;
    if (!found && !add) return;
    const auto addresses = AddressRange::parse(acl.host);
    Acls::Entry& entry = found ? *at
                               : *entries.insert(at, {.principal = std::move(acl.principal),
                                                      .host = std::move(acl.host),
                                                      .addresses = addresses});
    Operations& set = acl.permission == Permission::allow ? entry.allowed : entry.denied;
    if (add) set |= bit(acl.operation);
    else set &= static_cast<Operations>(~bit(acl.operation));
    if (entry.allowed == 0 && entry.denied == 0) entries.erase(at);
}

/// Calls `use` with each ACL of the resource.
template <class Use>
void each_acl(const Acls::Resource& resource, Use use) {
    for (const Acls::Entry& entry : resource.entries) {
        for (const Permission permission : {Permission::deny, Permission::allow}) {
            Operations left = permission == Permission::allow ? entry.allowed : entry.denied;
            for (; left != 0; left &= static_cast<Operations>(left - 1))
                use(Acl{resource.pattern, entry.principal, entry.host,
                        static_cast<Operation>(std::countr_zero(left)), permission});
        }
    }
}

}  // namespace

const Acls::Entry* Acls::Resource::entry(std::string_view principal, std::string_view host) const {
    const auto at = lower_bound_entry(entries, principal, host);
    return at != entries.end() && at->principal == principal && at->host == host ? &*at : nullptr;
}

std::span<const Acls::Entry> Acls::Resource::entries_of(std::string_view principal) const {
    const auto found = std::ranges::equal_range(
        entries, principal, {}, [](const Entry& e) { return std::string_view(e.principal); });
    return {found.begin(), found.end()};
}

Acls Acls::with(std::vector<Acl> acls) const { return changed(std::move(acls), true); }

Acls Acls::without(std::vector<Acl> acls) const { return changed(std::move(acls), false); }

Acls Acls::changed(std::vector<Acl> acls, bool add) const {
    for (const Acl& acl : acls) CHECK(validation_error(acl).empty()) << validation_error(acl);
    // Sort in the order of the rows and their entries, so that one pass merges them.
    std::ranges::sort(acls, [](const Acl& a, const Acl& b) {
        return std::tuple(order(a.pattern), std::string_view(a.principal),
                          std::string_view(a.host)) < std::tuple(order(b.pattern),
                                                                 std::string_view(b.principal),
                                                                 std::string_view(b.host));
    });
    Acls next;
    next.rows_.reserve(rows_.size() + acls.size());
    auto old = rows_.begin();
    for (auto acl = acls.begin(); acl != acls.end();) {
        Resource resource{acl->pattern, {}};
        for (; old != rows_.end() && order(old->resource->pattern) < order(resource.pattern); ++old)
            next.rows_.push_back(*old);
        if (old != rows_.end() && old->resource->pattern == resource.pattern)
            resource.entries = (old++)->resource->entries;
        for (; acl != acls.end() && acl->pattern == resource.pattern; ++acl)
            change(resource.entries, std::move(*acl), add);
        if (!resource.entries.empty())
            next.rows_.push_back({std::make_shared<const Resource>(std::move(resource))});
    }
    next.rows_.insert(next.rows_.end(), old, rows_.end());
    next.link();
    return next;
}

void Acls::link() {
    std::vector<uint32_t> prefixes;  // the rows that cover this one, shortest first
    for (uint32_t at = 0; at < rows_.size(); ++at) {
        const auto& [pattern, entries] = *rows_[at].resource;
        const auto covers = [&](uint32_t row) {
            const Pattern& prefix = rows_[row].resource->pattern;
            return prefix.type == pattern.type && prefix.covers(pattern.name);
        };
        while (!prefixes.empty() && !covers(prefixes.back())) prefixes.pop_back();
        rows_[at].parent = prefixes.empty() ? kNone : prefixes.back();
        if (pattern.kind == PatternType::prefixed) prefixes.push_back(at);
        else if (pattern.name == kWildcard) wildcards_[slot(pattern.type)] = at;
        for (const Entry& entry : entries)
            size_ +=
                static_cast<size_t>(std::popcount(entry.allowed) + std::popcount(entry.denied));
    }
}

uint32_t Acls::last_up_to(ResourceType type, std::string_view name) const {
    const auto after = std::ranges::upper_bound(rows_, std::pair(type, name), {}, [](const Row& r) {
        return std::pair(r.resource->pattern.type, std::string_view(r.resource->pattern.name));
    });
    if (after == rows_.begin() || std::prev(after)->resource->pattern.type != type) return kNone;
    return static_cast<uint32_t>(after - rows_.begin() - 1);
}

bool Acls::contains(const Acl& acl) const {
    const auto row = std::ranges::lower_bound(
        rows_, order(acl.pattern), {}, [](const Row& r) { return order(r.resource->pattern); });
    if (row == rows_.end() || row->resource->pattern != acl.pattern) return false;
    const Entry* entry = row->resource->entry(acl.principal, acl.host);
    if (entry == nullptr) return false;
    const Operations set = acl.permission == Permission::allow ? entry->allowed : entry->denied;
    return (set & bit(acl.operation)) != 0;
}

bool Acls::operator==(const Acls& other) const {
    return std::ranges::equal(rows_, other.rows_, [](const Row& a, const Row& b) {
        return a.resource == b.resource || *a.resource == *b.resource;
    });
}

std::vector<Acl> Acls::matching(const AclFilter& filter) const {
    std::vector<Acl> out;
    for (const Row& row : rows_)
        if (filter.matches(row.resource->pattern))
            each_acl(*row.resource, [&](Acl acl) {
                if (filter.matches(acl)) out.push_back(std::move(acl));
            });
    return out;
}

}  // namespace rights
