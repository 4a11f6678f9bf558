#include "services/share/state/batches.h"

#include <algorithm>
#include <limits>
#include <queue>
#include <tuple>

namespace share::state {

namespace {

struct LowerPrecedence {
    bool operator()(const StateBatch& a, const StateBatch& b) const {
        return std::tie(a.delivery_count, a.state) < std::tie(b.delivery_count, b.state);
    }
};

void append_or_extend(std::vector<StateBatch>& batches, const StateBatch& next) {
    if (!batches.empty()) {
        auto& last = batches.back();
        if (last.last_offset + 1 == next.first_offset && last.state == next.state &&
            last.delivery_count == next.delivery_count) {
            last.last_offset = next.last_offset;
            return;
        }
    }
    batches.push_back(next);
}

}  // namespace

bool is_valid(const StateBatch& batch) {
    return batch.first_offset >= 0 && batch.first_offset <= batch.last_offset &&
           batch.last_offset < std::numeric_limits<base::Offset>::max() &&
           batch.delivery_count >= 0 && batch.state >= DeliveryState::available &&
           batch.state <= DeliveryState::archived && batch.state != DeliveryState::acquired;
}

std::vector<StateBatch> merge(std::span<const StateBatch> stored,
                              std::span<const StateBatch> changes, base::Offset start_offset) {
    std::vector<StateBatch> all;
    for (const auto batches : {stored, changes})
        for (const auto& batch : batches)
            if (batch.last_offset >= start_offset) all.push_back(batch);
    std::ranges::sort(all, {}, &StateBatch::first_offset);

    std::vector<StateBatch> merged;
    // The batches that begin at or before `offset`. Those that have ended are removed at the top.
    std::priority_queue<StateBatch, std::vector<StateBatch>, LowerPrecedence> begun;
    base::Offset offset = start_offset;
    for (auto next = all.begin(); next != all.end() || !begun.empty();) {
        if (begun.empty()) offset = std::max(offset, next->first_offset);
        for (; next != all.end() && next->first_offset <= offset; ++next) begun.push(*next);
        StateBatch piece = begun.top();
        piece.first_offset = offset;
        if (next != all.end())
            piece.last_offset = std::min(piece.last_offset, next->first_offset - 1);
        append_or_extend(merged, piece);
        offset = piece.last_offset + 1;
        while (!begun.empty() && begun.top().last_offset < offset) begun.pop();
    }
    return merged;
}

}  // namespace share::state
