#pragma once
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/io/transport/protocol.h"
#include "replication/replica/message.h"

/// How brokers speak about partitions that they share: see proto/replication.proto.
namespace replication::streams {

/// Version 1 is that of the first release. What a message gained since is said in
/// proto/replication.proto.
inline constexpr transport::ProtocolVersions kProtocolVersions{1, 1};
/// The call and its metadata.
inline constexpr const char* kMethod = "/moldau.replication.v1.Replication/Follow";
inline constexpr const char* kHelloKey = "moldau-follow-bin";

/// Of one message: what it takes in memory is then bounded by its bytes and this.
inline constexpr size_t kMostParts = 1 << 16;
/// Of what a follower says at once.
inline constexpr size_t kMostFollowerBytes = 4 << 20;
/// Of what a leader does: one batch may be as large as a request may be.
inline constexpr size_t kMostLeaderBytes = 128 << 20;
inline constexpr size_t kMostClusterIdBytes = 256;
inline constexpr uint32_t kMostShards = 1 << 12;

/// What holds for a whole stream.
struct Hello {
    transport::ProtocolVersions versions = kProtocolVersions;
    std::string cluster_id;
    base::BrokerId from{-1};
    uint32_t shard = 0;   // of the follower
    uint32_t wanted = 0;  // of the leader

    bool operator==(const Hello&) const = default;
};

struct Welcome {
    uint32_t version = kProtocolVersions.max;  // that both speak
    uint32_t shards = 0;

    bool operator==(const Welcome&) const = default;
};

template <class Message>
using Of = std::pair<base::TopicPartition, Message>;

struct FollowerMessage {
    std::vector<Of<replica::Attach>> attaches;
    std::vector<Of<replica::Acknowledgement>> acknowledgements;

    bool empty() const { return attaches.empty() && acknowledgements.empty(); }
};

struct Records {
    base::TopicPartition id;
    replica::Offer offer;
    base::View batches;  // in the message
};

struct LeaderMessage {
    std::optional<Welcome> welcome;
    std::vector<Of<replica::AttachReply>> replies;
    std::vector<Records> records;
    /// What a newer version has sent that this one does not know, the first of it; empty: nothing.
    std::string unsupported;
};

std::string encode(const Hello&);
std::string encode(const FollowerMessage&);
std::string encode(const Welcome&);
/// Parts of a LeaderMessage: it is these, one after another.
std::string encode(const Of<replica::AttachReply>&);
/// What goes before `bytes` of batches, which complete it.
std::string encode_header(const base::TopicPartition&, const replica::Offer&, size_t bytes);

// kInvalidArgument for what no correct peer sends, kResourceExhausted for too much of it.

base::Result<Hello> decode_hello(std::string_view);
/// Who speaks was said in the hello.
base::Result<FollowerMessage> decode_follower(base::View, base::BrokerId from);
/// What it returns refers to the bytes.
base::Result<LeaderMessage> decode_leader(base::View);

/// The error that ends a stream whose link was cut by fault injection.
inline base::Status cut_off() { return base::unavailable("cut off"); }

}  // namespace replication::streams
