#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "kafka/errors.h"

/// The audit trail: who changed or was denied what, when and from where.
namespace broker::audit {

/// Each has its own queue and its own partition, whose index is the value. So a flood of one kind
/// neither delays nor pushes out the others.
enum class Category : uint8_t { changes = 0, offsets = 1, logins = 2, refusals = 3 };
inline constexpr size_t kCategories = 4;
std::string_view name(Category);

enum class Outcome : uint8_t {
    succeeded,
    denied,   // for lack of a right
    failed,   // for any other reason
    unknown,  // the change may have been applied
    dropped,  // stands for events that were not recorded
};
std::string_view name(Outcome);
Outcome outcome_of(kafka::ErrorCode);

inline constexpr std::string_view kLogin = "Login";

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
    uint64_t count = 1;  // of the events that it stands for
    Details details = {};
};

Event login_succeeded(Client, std::string_view mechanism);
/// The client's principal is the one that it claimed. It must be empty unless that user exists:
/// people type their password as their name.
Event login_failed(Client, std::string_view mechanism, std::string_view reason);

Category category_of(const Event&);

/// Truncates the text that clients choose, so that an event has a bounded size.
void clip(Event&);
/// Roughly that of its record, and of the event in memory.
size_t size_bytes(const Event&);

/// The value of its record, as docs/security.md describes it. Always valid JSON on one line.
std::string to_json(const Event&, int32_t broker, std::string_view id);

}  // namespace broker::audit
