#pragma once
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace config {

/// The clients that the table of differences distinguishes.
enum class ClientFamily : uint8_t {
    librdkafka,  // as named by its ApiVersions request
    moldau,      // gRPC clients and the console
    other,
    early_cli,  // the command line of 0.1.0 and 0.2.0, which knows only classic groups
};

/// `names`: the value of librdkafka.software.names.
ClientFamily client_family(std::string_view software_name, std::string_view software_version,
                           std::span<const std::string> names);

/// The differences from Kafka that disabled.differences can switch off.
enum class Difference : uint8_t {
    refresh_on_lost_leader,
    close_stalled_transaction,
    order_at_new_leader,
    reject_behind_rejected,
    close_before_shutdown,
    isolated_leader,
    wait_for_election,
    wait_for_new_topic,
    wait_for_coordinator,
    concurrent_requests,
    close_when_frozen,
    forward_after_move,
    classic_description,
    heartbeat_intervals,
    request_limits,
};

/// One intended difference from Kafka that a client can see.
struct DifferenceRow {
    enum class Clients : uint8_t { all, librdkafka, librdkafka_and_moldau, others };

    std::string_view name;
    std::optional<Difference> id = std::nullopt;  // if set, disabled.differences accepts `name`
    Clients clients = Clients::all;
    std::string_view what;  // Markdown, like `why` and `option`
    std::string_view why;
    std::string_view test;         // PATH::NAME
    std::string_view option = {};  // the option that disables a row without `id`, if any
};

/// All differences. Anything not listed behaves as in Kafka.
std::span<const DifferenceRow> difference_rows();
/// The values that disabled.differences accepts.
std::vector<std::string> switchable_differences();
/// The table of docs/compatibility.md.
std::string differences_markdown();

/// The differences that are enabled on one node.
class Differences {
  public:
    Differences() : Differences(std::span<const std::string>()) {}
    explicit Differences(std::span<const std::string> disabled);

    bool applies(Difference difference, ClientFamily family = ClientFamily::other) const {
        return (by_family_[static_cast<size_t>(family)] & bit(difference)) != 0;
    }

  private:
    static uint32_t bit(Difference difference) { return 1u << static_cast<unsigned>(difference); }

    uint32_t by_family_[4] = {};
};

}  // namespace config
