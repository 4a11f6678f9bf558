#pragma once
#include <optional>
#include <string>
#include <utility>

#include "cli/client/kafka_client.h"
#include "cli/terminal/common.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace cli {

/// One look at the cluster, with a connection and a deadline of its own.
template <class Ask>
auto look(const Common& common, Ask ask) -> decltype(ask(std::declval<KafkaClient&>())) {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    return client.retry([&] { return ask(client); });
}

/// What a look found to be left to wait for.
struct Left {
    std::string what;                 // in a few words; empty: nothing
    std::optional<int> percent = {};  // of the way, where that is known
};

/// Looks until nothing is left, and tells meanwhile what is. Where no broker can be asked, or its
/// answer may pass, it looks again: until `end`, or else for common.timeout().
/// kDeadlineExceeded: not in time, and what was left. kCancelled: a signal came. Any other failure
/// of `ask` ends it.
base::Status look_until_done(const Common& common, std::optional<Deadline> end,
                             base::Function<base::Result<Left>(KafkaClient&)> ask,
                             std::chrono::milliseconds max_pause = std::chrono::seconds(1));

}  // namespace cli
