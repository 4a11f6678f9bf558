#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace kafka {

/// How much of the balancer's status a ListPartitionReassignments request wants.
struct BalanceQuery {
    static constexpr int8_t none = 0;
    static constexpr int8_t status = 1;
    static constexpr int8_t plan = 2;  // the status with its planned moves
};

/// The balancer's view of the cluster. Specific to Moldau. Sizes and rates are -1 if unknown.
struct BalanceStatus {
    static constexpr std::string_view off = "off";
    static constexpr std::string_view waiting = "waiting";  // for a timeout, or a calm cluster
    static constexpr std::string_view moving = "moving";
    static constexpr std::string_view stalled = "stalled";  // a needed move is impossible
    static constexpr std::string_view balanced = "balanced";

    struct Broker {
        int32_t id = 0;
        std::string rack;
        /// active, drained, cordoned, leaving, left (leaving and empty), away or dead.
        std::string state;
        int32_t replicas = 0;
        int32_t leaders = 0;
        int64_t bytes = -1;
        int64_t bytes_in_per_second = -1;   // appended to its replicas
        int64_t bytes_out_per_second = -1;  // read by consumers
        int64_t disk_total_bytes = -1;
        int64_t disk_free_bytes = -1;

        static void fields(auto& m, auto& f) {
            f("id", m.id);
            f("rack", m.rack);
            f("state", m.state);
            f("replicas", m.replicas);
            f("leaders", m.leaders);
            f("bytes", m.bytes);
            f("bytes_in_per_second", m.bytes_in_per_second);
            f("bytes_out_per_second", m.bytes_out_per_second);
            f("disk_total_bytes", m.disk_total_bytes);
            f("disk_free_bytes", m.disk_free_bytes);
        }
        bool operator==(const Broker&) const = default;
    };

    struct Move {
        std::string topic;
        int32_t partition = 0;
        int32_t from = 0;
        int32_t to = 0;
        bool leadership = false;  // only the preferred leader changes; nothing is copied
        std::string reason;       // the name of a metadata::MoveReason
        int64_t bytes = -1;
        int64_t copied_bytes = -1;

        static void fields(auto& m, auto& f) {
            f("topic", m.topic);
            f("partition", m.partition);
            f("from", m.from);
            f("to", m.to);
            f("leadership", m.leadership);
            f("reason", m.reason);
            f("bytes", m.bytes);
            f("copied_bytes", m.copied_bytes);
        }
        bool operator==(const Move&) const = default;
    };

    /// A replica that should leave its broker, but can't.
    struct Stall {
        std::string topic;
        int32_t partition = 0;
        int32_t broker = 0;
        std::string constraint;  // one word, such as no-room
        std::string message;     // the cause and the remedy

        static void fields(auto& m, auto& f) {
            f("topic", m.topic);
            f("partition", m.partition);
            f("broker", m.broker);
            f("constraint", m.constraint);
            f("message", m.message);
        }
        bool operator==(const Stall&) const = default;
    };

    std::string state;   // one of the constants above; empty if the controller has no balancer
    std::string detail;  // a sentence that explains the state; may be empty
    std::vector<Broker> brokers;
    std::vector<Move> moves;    // in progress
    std::vector<Move> planned;  // the first 1,000, in order; only for BalanceQuery::plan
    int32_t planned_count = 0;
    int64_t remaining_bytes = -1;  // to copy, for the moves in progress and the planned ones
    std::vector<Stall> stalls;     // the first 100
    int32_t stall_count = 0;

    static void fields(auto& m, auto& f) {
        f("state", m.state);
        f("detail", m.detail);
        f("brokers", m.brokers);
        f("moves", m.moves);
        f("planned", m.planned);
        f("planned_count", m.planned_count);
        f("remaining_bytes", m.remaining_bytes);
        f("stalls", m.stalls);
        f("stall_count", m.stall_count);
    }
    bool operator==(const BalanceStatus&) const = default;
};

}  // namespace kafka
