#include "cli/cluster/look.h"

#include <algorithm>
#include <chrono>

#include "cli/terminal/progress.h"
#include "cli/terminal/signals.h"
#include "common/base/backoff.h"

namespace cli {

namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

bool may_pass(const base::Status& status) {
    return absl::IsAborted(status) || absl::IsUnavailable(status) ||
           absl::IsDeadlineExceeded(status);
}

base::Result<Left> look_once(const Common& common, Deadline by,
                             base::Function<base::Result<Left>(KafkaClient&)>& ask) {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common, by));
    return ask(client);
}

}  // namespace

base::Status look_until_done(const Common& common, std::optional<Deadline> end,
                             base::Function<base::Result<Left>(KafkaClient&)> ask,
                             milliseconds max_pause) {
    const base::Backoff backoff{.initial_ms = 50, .max_ms = max_pause.count()};
    constexpr milliseconds patience{10'000};  // with a broker that hangs: a signal waits as long
    constexpr milliseconds last_look{500};    // takes so long at most, when the time is over
    Signals signals;
    Progress progress;
    Deadline limit = end.value_or(common.deadline());
    std::string reason;
    for (int64_t retries = 0;; ++retries) {
        const auto now = steady_clock::now();
        const auto left =
            look_once(common, std::max(std::min(now + patience, limit), now + last_look), ask);
        if (!left.ok() && !may_pass(left.status())) return left.status();
        if (left.ok()) {
            if (left->what.empty()) return base::ok();
            progress.tell(left->what, left->percent);
            reason = left->what;
            if (!end) limit = common.deadline();
        } else if (reason.empty() || !absl::IsDeadlineExceeded(left.status())) {
            reason = base::message(left.status());
        }
        const auto rest = std::chrono::ceil<milliseconds>(limit - steady_clock::now());
        if (rest <= milliseconds(0)) return absl::DeadlineExceededError(reason);
        const milliseconds pause(backoff.delay_ms(retries));
        if (signals.wait(std::min(pause, rest))) return absl::CancelledError("stopped waiting");
    }
}

}  // namespace cli
