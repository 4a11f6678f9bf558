#pragma once
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "broker/access/principal.h"
#include "broker/audit/event.h"
#include "broker/settings.h"
#include "metadata/image.h"
#include "registry/api/api.h"
#include "security/rights/authorizer.h"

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

    struct Denial {
        std::string message;   // for the client
        std::string log_line;  // includes the deciding ACL, or the command that allows it
    };
    /// Returns nullopt if the client has the right that the operation needs.
    std::optional<Denial> denial(const registry::api::Operation&) const;

    audit::Event event(const registry::api::Operation&, audit::Outcome) const;
};

}  // namespace broker::schemas
