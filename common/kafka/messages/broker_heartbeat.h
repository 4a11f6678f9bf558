#pragma once
#include <cstdint>
#include <optional>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Of the fields that are specific to Moldau; far above Kafka's own.
inline constexpr uint32_t sync_time_tag = 10'000;
inline constexpr uint32_t judge_tag = 10'001;

/// What a broker reports to the controller's judge. Specific to Moldau.
struct BrokerSymptoms {
    struct Follower {
        int32_t id = 0;
        int64_t lag_ms = 0;

        static void fields(auto& m, auto& f) {
            f("id", m.id);
            f("lag_ms", m.lag_ms);
        }
        bool operator==(const Follower&) const = default;
    };

    int32_t interval_ms = 0;  // between its heartbeats; 0 from releases up to 0.4.0
    /// The longest that it has waited for a disk or an event loop since its last heartbeat.
    int32_t wait_ms = 0;
    bool stalled = false;  // it sets want_fence only because such a wait lasts too long
    /// The followers of those partitions in which no follower keeps up with this broker.
    std::vector<Follower> trailing_followers = {};
    /// The leaders that send it so many records that their links may be saturated, but do work.
    std::vector<int32_t> busy_leaders = {};

    static void fields(auto& m, auto& f) {
        f("interval_ms", m.interval_ms);
        f("wait_ms", m.wait_ms);
        f("stalled", m.stalled);
        f("trailing_followers", m.trailing_followers);
        f("busy_leaders", m.busy_leaders);
    }
    bool operator==(const BrokerSymptoms&) const = default;
};

/// What the controller's judge has decided about a broker. Specific to Moldau.
struct BrokerDemotion {
    /// A cause of Degradation, while its replicas should leave the ISRs that can spare them.
    std::string cause;
    /// The last entry of the metadata log that took leaderships from it without fencing it.
    int64_t metadata_index = 0;
    /// It is well, and needed in the place of a sick broker: its disks' probations end too.
    bool is_pardoned = false;

    static void fields(auto& m, auto& f) {
        f("cause", m.cause);
        f("metadata_index", m.metadata_index);
        f("is_pardoned", m.is_pardoned);
    }
    bool operator==(const BrokerDemotion&) const = default;
};

/// Keeps a broker's session with the controller alive, and asks for the state that the broker wants
/// to be in (KIP-631).
struct BrokerHeartbeatRequest {
    static constexpr Api api = api_of(ApiKey::broker_heartbeat);

    int32_t broker_id = 0;
    int64_t broker_epoch = -1;
    int64_t current_metadata_offset = 0;  // how far it follows the metadata
    bool want_fence = false;
    bool want_shut_down = false;
    std::vector<base::Uuid> offline_log_dirs;  // those that failed (KIP-858)
    // those that take no new replicas (KIP-1066); null: not known yet
    std::optional<std::vector<base::Uuid>> cordoned_log_dirs;
    int32_t sync_ms = -1;  // of a sync in its slowest healthy log directory; -1: unknown
    BrokerSymptoms symptoms;

    static void fields(auto& m, auto& f) {
        f("broker_id", m.broker_id);
        f("broker_epoch", m.broker_epoch);
        f("current_metadata_offset", m.current_metadata_offset);
        f("want_fence", m.want_fence);
        f("want_shut_down", m.want_shut_down);
        f.tag(0, "offline_log_dirs", m.offline_log_dirs, since(1));
        f.tag(1, "cordoned_log_dirs", m.cordoned_log_dirs, since(2));
        f.tag(sync_time_tag, "sync_ms", m.sync_ms, since(0), -1);
        f.tag(judge_tag, "symptoms", m.symptoms, since(0));
    }
    bool operator==(const BrokerHeartbeatRequest&) const = default;
};

struct BrokerHeartbeatResponse {
    static constexpr Api api = api_of(ApiKey::broker_heartbeat);

    int32_t throttle_time_ms = 0;  // how long the client should pause
    ErrorCode error_code = ErrorCode::none;
    bool is_caught_up = false;  // nearly, with the metadata
    bool is_fenced = true;
    bool should_shut_down = false;  // no partition is led by it any more
    int32_t peer_sync_ms = -1;      // the median `sync_ms` of the other brokers; -1: unknown
    BrokerDemotion demotion;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("error_code", m.error_code);
        f("is_caught_up", m.is_caught_up);
        f("is_fenced", m.is_fenced);
        f("should_shut_down", m.should_shut_down);
        f.tag(sync_time_tag, "peer_sync_ms", m.peer_sync_ms, since(0), -1);
        f.tag(judge_tag, "demotion", m.demotion, since(0));
    }
    bool operator==(const BrokerHeartbeatResponse&) const = default;
};

}  // namespace kafka
