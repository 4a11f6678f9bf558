#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "groups/classic/group.h"
#include "groups/effects.h"
#include "groups/offsets.h"

namespace groups {

/// A group of any kind. Each kind has a folder, an alternative of `Kind`, and the methods below,
/// which are all that offsets, timers, listing and deletion need of it.
class AnyGroup {
  public:
    using Kind = std::variant<classic::Group>;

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
    /// Reports the outcome of one of the group's own writes.
    void persisted(WriteId id, kafka::ErrorCode error, Turn& turn) {
        std::visit([&](auto& g) { g.persisted(id, error, turn); }, kind_);
    }
    /// Fails all parked requests with `error`.
    void end(kafka::ErrorCode error, Turn& turn) {
        std::visit([&](auto& g) { g.end(error, turn); }, kind_);
    }
    /// When tick() is due next, or `no_alarm`.
    base::InstantMs alarm() const {
        return std::visit([](auto& g) { return g.alarm(); }, kind_);
    }

    kafka::ErrorCode check_commit(const std::string& member_id,
                                  const std::optional<std::string>& instance_id, int32_t generation,
                                  Now now) {
        return std::visit(
            [&](auto& g) { return g.check_commit(member_id, instance_id, generation, now); },
            kind_);
    }
    kafka::ErrorCode check_transactional_commit(const std::string& member_id,
                                                const std::optional<std::string>& instance_id,
                                                int32_t generation) const {
        return std::visit(
            [&](auto& g) {
                return g.check_transactional_commit(member_id, instance_id, generation);
            },
            kind_);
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
        return std::visit([](auto& g) { return g.is_settled(); }, kind_);
    }
    /// Unused, and has never had a generation with members. Only offsets keep such a group.
    bool is_placeholder() const { return is_unused() && (generation() <= 0 || !protocol_type()); }

  private:
    Kind kind_;
};

}  // namespace groups
