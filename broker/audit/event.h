#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/kafka/errors.h"

/// The audit trail: a record of changes, denials and log-ins, with principal, time and address.
namespace broker::audit {

/// Each category has its own queue and its own partition, whose index is the enum's value, so a
/// flood of one category neither delays nor evicts the others.
enum class Category : uint8_t { changes = 0, offsets = 1, logins = 2, refusals = 3 };
inline constexpr size_t kCategories = 4;
std::string_view name(Category);

enum class Outcome : uint8_t {
    succeeded,
    denied,   // by the authorizer
    failed,   // for any other reason
    unknown,  // the change may have been applied
    dropped,  // a summary of events that were not recorded
};
std::string_view name(Outcome);
Outcome outcome_of(kafka::ErrorCode);

inline constexpr std::string_view kLogin = "Login";
/// With a link's name, the principal of the changes that the link copies from its source.
inline constexpr std::string_view kLinkPrincipal = "Link:";

/// Empty fields are unknown.
struct Client {
    std::string principal = {};
    std::string address = {};  // numeric
    std::string listener = {};
    std::string client_id = {};
};

using Details = std::vector<std::pair<std::string, std::string>>;

struct Event {
    base::TimestampMs time = 0;
    Client client = {};
    std::string operation = {};  // the name of a Kafka API, or kLogin, or "Http"
    std::string resource_type = {};
    std::string resource = {};
    Outcome outcome = Outcome::succeeded;
    kafka::ErrorCode error = kafka::ErrorCode::none;
    uint64_t count = 1;  // the number of events that this one represents
    Details details = {};
};

Event login_succeeded(Client, std::string_view mechanism);
/// The client's principal is the one that it claimed. It must be empty unless that user exists,
/// because people sometimes type their password into the name field.
Event login_failed(Client, std::string_view mechanism, std::string_view reason);

Category category_of(const Event&);

/// Truncates the text that clients choose, so that an event has a bounded size.
void clip(Event&);
/// The approximate size of the event, both as a record and in memory.
size_t size_bytes(const Event&);

/// The record's value, as docs/security.md describes it. Always valid JSON on one line.
std::string to_json(const Event&, int32_t broker, std::string_view id);

}  // namespace broker::audit
