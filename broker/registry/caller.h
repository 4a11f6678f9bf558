#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "broker/access/principal.h"
#include "broker/audit/event.h"
#include "broker/registry/throttle.h"
#include "broker/settings.h"
#include "broker/shard/fair_worker.h"
#include "common/metadata/image.h"
#include "common/security/rights/authorizer.h"
#include "services/registry/api/api.h"

namespace broker::schemas {

/// An image, and the authorizer for its ACLs. Immutable.
struct Rules {
    Rules(const Settings&, metadata::ImagePtr);

    metadata::ImagePtr image;
    std::optional<rights::Authorizer> authorizer;  // unset: everything is allowed
};

/// The client of one request. Immutable, so any thread may check its rights.
struct Caller {
    std::shared_ptr<const Rules> rules;
    std::shared_ptr<const Principal> principal;
    std::string address;  // numeric

    bool may(rights::Operation, std::string_view subject) const;
    /// For taking turns with others.
    std::string user() const { return user_for_turns(principal.get(), address); }

    struct Denial {
        std::string message;   // for the client
        std::string log_line;  // includes the deciding ACL, or the command that allows it
    };
    /// Returns nullopt if the client has the right. `action` is the operation's name.
    std::optional<Denial> denial(const registry::api::Right&, std::string_view action) const;

    audit::Event event(const registry::api::Operation&, audit::Outcome) const;
    audit::Event denial_event(const registry::api::Operation&,
                              const registry::api::Right& missing) const;

    Throttle::Client quota_client() const;
};

}  // namespace broker::schemas
