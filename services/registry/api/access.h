#pragma once
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/api/api.h"
#include "services/registry/core/decision.h"

namespace registry::api {

/// Checks the rights that a request turns out to need, besides that of its route. It makes every
/// `forbidden` error, so that each names the right that is missing.
class Access {
  public:
    explicit Access(const Environment& environment) : environment_(environment) {}

    /// For lists, which leave out what the user may not see. That is no denial.
    bool allows(rights::Operation operation, std::string_view subject) const {
        return !environment_.allows || environment_.allows(operation, subject);
    }

    /// Fails with "`action` needs the READ permission on subject 'a'."
    std::optional<Error> require(rights::Operation, std::string_view subject,
                                 std::string_view action);
    /// Requires READ on the direct and indirect targets of `references`, which `referrer` has. Call
    /// it before parsing a schema whose text or messages reach the user.
    std::optional<Error> require_references(std::string_view referrer,
                                            const std::vector<Reference>& references);
    /// The error for a right that allows() has denied.
    Error deny(rights::Operation, std::string_view subject, std::string message);

    /// Returns the right that the last denial lacked.
    const std::optional<Right>& missing_right() const { return missing_right_; }

  private:
    const Environment& environment_;
    std::set<const Version*> checked_;  // as targets of references
    std::optional<Right> missing_right_;
};

}  // namespace registry::api
