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

#include "security/rights/acl.h"
#include "security/rights/address.h"

namespace rights {

/// A set of operations: bit = code.
using Operations = uint16_t;
constexpr Operations bit(Operation operation) {
    return static_cast<Operations>(1U << static_cast<unsigned>(operation));
}

/// All ACLs, found by the resource that they apply to. Immutable: any thread reads it, and a
/// changed copy shares what is the same.
class Acls {
  public:
    /// What one principal may and may not do from one host.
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
        std::vector<Entry> entries;  // by principal and host; none is without operations

        /// Null: there is none.
        const Entry* entry(std::string_view principal, std::string_view host) const;
        std::span<const Entry> entries_of(std::string_view principal) const;
        bool operator==(const Resource&) const = default;
    };

    /// These take only what why_invalid() has nothing against. An ACL that is there already, and
    /// one to remove that is not there, changes nothing.
    Acls with(std::vector<Acl>) const;
    Acls without(std::vector<Acl>) const;

    size_t size() const { return size_; }
    bool contains(const Acl&) const;
    std::vector<Acl> matching(const AclFilter&) const;
    bool operator==(const Acls&) const;

    /// Calls `use` with each resource whose pattern covers the name: first itself, then its
    /// prefixes from the longest on, then "*".
    template <class Use>
    void each_on(ResourceType type, std::string_view name, Use use) const {
        const uint32_t all = wildcard(type);
        for (uint32_t at = last_up_to(type, name); at != kNone; at = rows_[at].parent)
            if (at != all && rows_[at].resource->pattern.covers(name)) use(*rows_[at].resource);
        if (all != kNone) use(*rows_[all].resource);
    }

    /// Whether `allows` is true of a resource of the type, and `denies` neither of it nor of a
    /// prefix that covers it.
    template <class Allows, class Denies>
    bool has_open(ResourceType type, Allows allows, Denies denies) const {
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
    uint32_t wildcard(ResourceType type) const { return wildcards_[static_cast<size_t>(type)]; }
    /// Of the rows of this type whose name is not greater, the last; kNone if there is none. All
    /// prefixes of the name are among its parents, or it is one itself.
    uint32_t last_up_to(ResourceType, std::string_view name) const;

    std::vector<Row> rows_;  // by type and name; a prefix before the literal of the same name
    std::array<uint32_t, 8> wildcards_ = {kNone, kNone, kNone, kNone, kNone, kNone, kNone, kNone};
    size_t size_ = 0;
};

}  // namespace rights
