#pragma once
#include <memory>
#include <optional>
#include <set>

#include "broker/requests/call.h"
#include "common/base/function.h"
#include "common/base/ids.h"

namespace broker {

/// Whether a response that names leaders may need to wait for an election. If not, the caller need
/// not work out which leaders it would name.
bool elections_awaited(const Call&);

/// The topics whose leaders a response names; nullopt stands for all.
using NamedTopics = std::optional<std::set<std::shared_ptr<const metadata::Topic>>>;

/// Runs `done` on the call's shard once the call can name leaders: no election to replace one of
/// `leaders` is pending, and Call::isolated is filled in for `topics`.
void when_leaders_known(const CallPtr&, std::set<base::BrokerId> leaders, NamedTopics topics,
                        base::Function<void()> done);

}  // namespace broker
