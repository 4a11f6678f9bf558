#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/kafka/api.h"
#include "common/kafka/errors.h"

namespace kafka {

/// The parts of a request that a FaultRule can match.
struct RequestFacts {
    std::vector<std::string> topics{};
    std::optional<std::string> group{};
    std::optional<std::string> transactional_id{};
};

/// A fault that is aimed at requests, such as "close after Produce topic=orders times=3". The
/// grammar is in docs/aimed-faults.md.
struct FaultRule {
    enum class Action : uint8_t { close, delay, hold, kill, fail };
    /// Whether the request has taken effect when the fault hits it.
    enum class Moment : uint8_t { before, after };
    /// Moldau's commands use this client id. Only a rule that names it matches them.
    static constexpr std::string_view kToolClientId = "moldau-cli";

    Action action = Action::close;
    Moment moment = Moment::before;
    int64_t delay_ms = 0;
    ErrorCode error = ErrorCode::none;
    std::vector<ApiKey> apis{};  // empty: any
    /// If set, it aims only at the schema registry, which responds with this HTTP status.
    std::optional<int> registry_status{};
    std::optional<int32_t> broker{};
    std::optional<std::string> client{}, topic{}, group{}, transactional_id{};
    uint64_t nth = 1;                   // the first match that it hits
    std::optional<uint64_t> times = 1;  // nothing: all matches from there on

    /// Checks everything that is known without decoding the request.
    bool matches(ApiKey, int32_t broker_id, std::string_view client_id) const;
    bool needs_facts() const { return topic || group || transactional_id; }
    bool matches(const RequestFacts&) const;
    /// Matches are numbered from 1, over all brokers.
    bool hits(uint64_t match) const { return match >= nth && !is_spent(match); }
    bool is_spent(uint64_t match) const { return times && match >= nth + *times; }
    bool aims_at(ApiKey) const;
};

/// kInvalidArgument says what is wrong, and what is possible there. It rejects an error that Kafka
/// could not return for those APIs at that moment.
base::Result<FaultRule> parse_fault_rule(std::string_view text);

}  // namespace kafka
