#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/io/transport/protocol.h"
#include "common/metadata/features.h"
#include "controller/raft/message.h"

namespace moldau::raft::v1 {
class Batch;
}

/// How members of a Raft group speak over gRPC: see proto/raft.proto.
namespace quorum {

/// Version 1 is that of the first release. What a message gained since is said in proto/raft.proto.
inline constexpr transport::ProtocolVersions kProtocolVersions{1, 1};

/// Of one batch: what it takes in memory is then bounded by its bytes and these.
inline constexpr size_t kMostMessages = 256;
inline constexpr size_t kMostEntries = 1 << 16;

/// What all messages of a stream share. It is said once, at the stream's start, so that no message
/// can say otherwise.
struct Link {
    base::Uuid cluster;
    raft::Member from;
    raft::Member to;

    bool operator==(const Link&) const = default;
};

/// Opens a stream, in the metadata of the call.
inline constexpr char kHelloKey[] = "moldau-hello-bin";
struct Hello {
    transport::ProtocolVersions versions = kProtocolVersions;
    Link link;
    std::string address;      // HOST:PORT where the sender listens
    bool controller = false;  // otherwise a mere broker, which never votes
    metadata::Features features = metadata::supported_features();

    bool operator==(const Hello&) const = default;
};

std::string encode(const Hello&);
/// kInvalidArgument for what can't be read, lacks an id, or has an address that is too long or a
/// feature without levels.
base::Result<Hello> decode_hello(std::string_view bytes);

/// At least what the message takes on the wire, and about what it takes in memory.
size_t wire_bytes(const raft::Message&);
/// Adds the message, whose payload is moved. Its cluster, from and to are the stream's.
void add(moldau::raft::v1::Batch&, raft::Message&&);
struct Received {
    std::vector<raft::Message> messages;  // all pass raft::check
    /// What a newer version has sent that this one does not know, the first of it; empty: nothing.
    /// To Raft these messages are lost ones.
    std::string unsupported;
};
/// The messages of one serialized Batch.
/// kInvalidArgument: one is not what a correct member sends; kResourceExhausted: too many of them,
/// or of their entries, which is known before anything is allocated for them.
base::Result<Received> decode(std::string_view batch, const Link&);

}  // namespace quorum
