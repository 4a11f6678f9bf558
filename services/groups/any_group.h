#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "services/groups/classic/group.h"
#include "services/groups/consumer/group.h"
#include "services/groups/effects.h"
#include "services/groups/offsets.h"
#include "services/groups/share/group.h"
#include "services/groups/streams/group.h"

namespace groups {

/// A group of any kind. Each kind has a folder, an alternative of `Kind`, and the methods below,
/// which are all that offsets, timers, listing and deletion need of it.
class AnyGroup {
  public:
    using Kind = std::variant<classic::Group, consumer::Group, share::Group, streams::Group>;

    explicit AnyGroup(Kind kind) : kind_(std::move(kind)) {}

    /// For the requests of one protocol.
    Kind& kind() { return kind_; }
    const Kind& kind() const { return kind_; }

    /// The coordinator begins to serve.
    void resume(Turn& turn) {
        std::visit([&](auto& g) { g.resume(turn); }, kind_);
    }
    void tick(Turn& turn) {
        std::visit([&](auto& g) { g.tick(turn); }, kind_);
    }
    /// Some of its changes could not be written, and have been undone.
    void undone(Turn& turn) {
        std::visit([&](auto& g) { g.undone(turn); }, kind_);
    }
    /// Reports the outcome of one of the group's own writes. Only classic groups have any.
    void persisted(WriteId id, kafka::ErrorCode error, Turn& turn) {
        if (auto* g = std::get_if<classic::Group>(&kind_)) g->persisted(id, error, turn);
    }
    /// Fails all parked requests with `error`. Only classic groups park any.
    void end(kafka::ErrorCode error, Turn& turn) {
        if (auto* g = std::get_if<classic::Group>(&kind_)) g->end(error, turn);
    }
    /// When tick() is due next, or `no_alarm`.
    base::InstantMs alarm() const {
        return std::visit([](auto& g) { return g.alarm(); }, kind_);
    }

    kafka::ErrorCode check_commit(const kafka::OffsetCommitRequest& request, int16_t version,
                                  Now now) {
        return std::visit([&](auto& g) { return g.check_commit(request, version, now); }, kind_);
    }
    kafka::ErrorCode check_commit(const kafka::TxnOffsetCommitRequest& request,
                                  int16_t version) const {
        return std::visit([&](auto& g) { return g.check_commit(request, version); }, kind_);
    }
    kafka::ErrorCode check_fetch(
        const kafka::OffsetFetchRequest::OffsetFetchRequestGroup& request) const {
        return std::visit([&](auto& g) { return g.check_fetch(request); }, kind_);
    }
    /// Whether the topic's offsets are in use, and must be kept.
    bool subscribed_to(const std::string& topic) const {
        return std::visit([&](auto& g) { return g.subscribed_to(topic); }, kind_);
    }
    /// Which offsets may expire; nullopt if none may. Valid until the group changes.
    std::optional<Offsets::Expiry> offset_expiry() const {
        return std::visit([](auto& g) { return g.offset_expiry(); }, kind_);
    }

    /// The type and the state, as ListGroups names them.
    std::string_view type_name() const {
        return std::visit([](auto& g) { return g.type_name(); }, kind_);
    }
    std::string_view state_name() const {
        return std::visit([](auto& g) { return g.state_name(); }, kind_);
    }
    /// Unset if the group has never had a member.
    const std::optional<std::string>& protocol_type() const {
        return std::visit(
            [](auto& g) -> auto& { return g.protocol_type(); }, kind_);
    }
    int32_t generation() const {
        return std::visit([](auto& g) { return g.generation(); }, kind_);
    }
    size_t member_count() const {
        return std::visit([](auto& g) { return g.members().size(); }, kind_);
    }
    /// Whether the members are consumers, whose subscriptions can be read.
    bool of_consumers() const {
        return std::visit([](auto& g) { return g.of_consumers(); }, kind_);
    }

    /// The records that delete it.
    std::vector<Record> tombstones() const {
        return std::visit([](auto& g) { return g.tombstones(); }, kind_);
    }
    /// In the state Empty, in which it may be deleted.
    bool is_empty() const {
        return std::visit([](auto& g) { return g.is_empty(); }, kind_);
    }
    /// Empty, with no member about to join and no write in flight.
    bool is_unused() const {
        return std::visit([](auto& g) { return g.is_unused(); }, kind_);
    }
    /// False while requests may be parked in it.
    bool is_settled() const {
        const auto* g = std::get_if<classic::Group>(&kind_);
        return g == nullptr || g->is_settled();
    }
    /// Unused, and has never had a generation with members. Only offsets keep such a group.
    bool is_placeholder() const { return is_unused() && (generation() <= 0 || !protocol_type()); }

  private:
    Kind kind_;
};

}  // namespace groups
