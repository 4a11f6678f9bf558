#pragma once
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "replication/replica/replica.h"

namespace replica {

inline constexpr BrokerId me{0}, b{1}, c{2};
inline constexpr Options kOptions{.lag_max_ms = 1000, .join_wait_ms = 0, .retry_ms = 100};

/// A log that has only its offsets and its epoch history.
struct FakeLog final : LocalLog {
    Offset first = 0, next = 0, on_disk = 0, cleaned = 0, purged_to = 0;
    std::vector<std::pair<LeaderEpoch, Offset>> epochs;  // with their start offsets
    bool lost_records = false;

    Offset start() const override { return first; }
    Offset end() const override { return next; }
    Offset synced() const override { return on_disk; }
    Offset compacted() const override { return cleaned; }
    Offset purged() const override { return purged_to; }
    bool incomplete() const override { return lost_records; }
    LeaderEpoch last_epoch() const override { return epochs.empty() ? -1 : epochs.back().first; }
    EpochEnd end_of_epoch(LeaderEpoch epoch) const override {
        if (epochs.empty() || epoch > last_epoch()) return {};
        EpochEnd known{epoch, epochs.front().second};
        for (size_t i = 0; i < epochs.size() && epochs[i].first <= epoch; ++i)
            known = {epochs[i].first, i + 1 < epochs.size() ? epochs[i + 1].second : next};
        return known;
    }
};

class ReplicaTest : public testing::Test {
  protected:
    Assignment row(LeaderEpoch epoch, int32_t version, std::vector<BrokerId> isr,
                   BrokerId leader = me) {
        return {.row = {.epoch = epoch,
                        .version = version,
                        .leader = leader,
                        .replicas = {me, b, c},
                        .isr = std::move(isr)},
                .min_isr = 2,
                .brokers = {{me, {10, true}}, {b, {11, true}}, {c, {12, true}}}};
    }
    /// Leads in epoch 1 with a log of `end` records.
    void lead(std::vector<BrokerId> isr, Offset end = 0) {
        log.next = log.on_disk = end;
        const auto e = core.assign(row(1, 1, std::move(isr)), 0);
        ASSERT_TRUE(e.role_changed);
        ASSERT_TRUE(core.leading());
        log.epochs.emplace_back(1, end);
    }
    Effects attach(BrokerId follower, Offset end, Offset synced, LeaderEpoch last = 1,
                   uint64_t session = 1) {
        return core.attach({.from = follower,
                            .broker_epoch = 10 + follower.value,
                            .epoch = core.epoch(),
                            .session = session,
                            .end = end,
                            .synced = synced,
                            .last_epoch = last},
                           now);
    }
    Effects acknowledge(BrokerId follower, Offset held, Offset synced, uint64_t session = 1) {
        return core.acknowledged({.from = follower,
                                  .broker_epoch = 10 + follower.value,
                                  .epoch = core.epoch(),
                                  .session = session,
                                  .held = held,
                                  .synced = synced},
                                 now);
    }
    Effects append(Offset to, bool sync = true) {
        log.next = to;
        if (sync) log.on_disk = to;
        return core.log_moved(now);
    }
    template <class Outcome>
    static std::optional<Outcome> outcome(const Effects& e) {
        if (e.send.empty()) return std::nullopt;
        const auto* reply = std::get_if<AttachReply>(&e.send.back().message);
        const auto* outcome = reply ? std::get_if<Outcome>(&reply->outcome) : nullptr;
        return outcome ? std::optional(*outcome) : std::nullopt;
    }
    static std::optional<Attach> sent_attach(const Effects& e) {
        const auto* attach = e.send.empty() ? nullptr : std::get_if<Attach>(&e.send.back().message);
        return attach ? std::optional(*attach) : std::nullopt;
    }
    static std::vector<BrokerId> proposed(const Effects& e) {
        std::vector<BrokerId> out;
        if (e.propose)
            for (const auto& member : e.propose->isr) out.push_back(member.id);
        return out;
    }

    FakeLog log;
    Replica core{{me, 10}, kOptions, log, 0};
    InstantMs now = 0;
};

using Ids = std::vector<BrokerId>;
using Changes = std::vector<IsrChange>;

}  // namespace replica
