#include "replication/streams/outage_log.h"

#include "spdlog/spdlog.h"

namespace replication::streams {

namespace {

/// For each leader. Beyond this, errors may be logged again.
constexpr size_t kMaxRememberedErrors = 16;

}  // namespace

void OutageLog::failed(base::BrokerId leader, const std::string& error) {
    const std::scoped_lock lock(mutex_);
    auto& logged = logged_errors_[leader];
    if (logged.size() >= kMaxRememberedErrors) logged.clear();
    if (logged.insert(error).second)
        spdlog::info("replication stream to leader {} failed: {}", leader.value, error);
}

void OutageLog::connected(base::BrokerId leader) {
    const std::scoped_lock lock(mutex_);
    if (logged_errors_.erase(leader) > 0)
        spdlog::info("replication stream to leader {} restored", leader.value);
}

}  // namespace replication::streams
