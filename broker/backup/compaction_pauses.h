#pragma once
#include <algorithm>
#include <map>

#include "common/base/time.h"
#include "common/kafka/messages/backups.h"

namespace broker {

/// The pauses of this broker's compaction that backups have requested. Pure.
class CompactionPauses {
  public:
    static constexpr size_t max_pauses = 16;
    static constexpr int32_t max_duration_ms = 600'000;

    /// False if there is no pause to extend, or no room for a new one.
    bool change(const kafka::CutBackupRequest& request, base::InstantMs now) {
        using Action = kafka::CutBackupRequest::Action;
        std::erase_if(ends_, [now](const auto& pause) { return pause.second <= now; });
        const bool was_paused = ends_.erase(request.id) > 0;
        if (request.action == Action::resume_compaction) return true;
        if (!was_paused && (request.action == Action::extend_pause || ends_.size() >= max_pauses))
            return false;
        ends_[request.id] = now + std::clamp(request.duration_ms, 0, max_duration_ms);
        return true;
    }
    /// Returns when the last pause ends, or 0 if there is none.
    base::InstantMs end() const {
        base::InstantMs last = 0;
        for (const auto& [id, end] : ends_) last = std::max(last, end);
        return last;
    }

  private:
    std::map<base::Uuid, base::InstantMs> ends_;
};

}  // namespace broker
