#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/security/rights/acl.h"
#include "common/security/rights/address.h"

namespace rights {

/// A set of operations: bit = code.
using Operations = uint16_t;
constexpr Operations bit(Operation operation) {
    return static_cast<Operations>(1U << static_cast<unsigned>(operation));
}

/// All ACLs, indexed by the resource they apply to. Immutable, so any thread may read it; a
/// modified copy shares the unchanged resources.
class Acls {
  public:
    /// The operations allowed and denied to one principal from one host.
    struct Entry {
        std::string principal;
        std::string host;
        std::optional<AddressRange> addresses;  // `host` parsed, if it is an address or a range
        Operations allowed = 0;
        Operations denied = 0;

        bool operator==(const Entry&) const = default;
    };
    struct Resource {
        Pattern pattern;
        std::vector<Entry> entries;  // sorted by principal and host; each has an operation

        /// Returns null if there is no such entry.
        const Entry* entry(std::string_view principal, std::string_view host) const;
        std::span<const Entry> entries_of(std::string_view principal) const;
        bool operator==(const Resource&) const = default;
    };

    /// These require ACLs without a validation_error(). Adding an existing ACL or removing a
    /// missing one has no effect.
    Acls with(std::vector<Acl>) const;
    Acls without(std::vector<Acl>) const;

    size_t size() const { return size_; }
    bool contains(const Acl&) const;
    std::vector<Acl> matching(const AclFilter&) const;
    bool operator==(const Acls&) const;

    /// Calls `use` with each resource whose pattern covers the name: the exact match first, then
    /// prefixes from longest to shortest, then "*".
    template <class Use>
    void each_on(ResourceType type, std::string_view name, Use use) const {
        const uint32_t all = wildcard(type);
        for (uint32_t at = last_up_to(type, name); at != kNone; at = rows_[at].parent)
            if (at != all && rows_[at].resource->pattern.covers(name)) use(*rows_[at].resource);
        if (all != kNone) use(*rows_[all].resource);
    }

    /// Whether some resource of the type satisfies `allows`, while neither it nor a prefix that
    /// covers it satisfies `denies`.
    template <class Allows, class Denies>
    bool has_allowed_resource(ResourceType type, Allows allows, Denies denies) const {
        for (const Row& row : rows_) {
            if (row.resource->pattern.type != type || !allows(*row.resource)) continue;
            const Row* over = &row;
            while (!denies(*over->resource) && over->parent != kNone) over = &rows_[over->parent];
            if (!denies(*over->resource)) return true;
        }
        return false;
    }

  private:
    static constexpr uint32_t kNone = UINT32_MAX;

    struct Row {
        std::shared_ptr<const Resource> resource;
        uint32_t parent = kNone;  // the row of the longest prefix that covers this pattern
    };

    Acls changed(std::vector<Acl>, bool add) const;
    void link();
    /// The index into `wildcards_`. Subjects use that of the invalid code 0.
    static size_t slot(ResourceType type) {
        return type == ResourceType::subject ? 0 : static_cast<size_t>(type);
    }
    uint32_t wildcard(ResourceType type) const { return wildcards_[slot(type)]; }
    /// The last row of this type whose name is not greater than `name`, or kNone. Every prefix of
    /// `name` is that row or one of its ancestors.
    uint32_t last_up_to(ResourceType, std::string_view name) const;

    std::vector<Row> rows_;  // by type and name; a prefix before the literal of the same name
    std::array<uint32_t, 8> wildcards_ = {kNone, kNone, kNone, kNone, kNone, kNone, kNone, kNone};
    size_t size_ = 0;
};

}  // namespace rights
