#pragma once
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/shard/memory.h"
#include "common/base/bytes.h"
#include "common/base/function.h"
#include "common/base/status.h"
#include "common/config/differences.h"
#include "replication/streams/buffers.h"

namespace grpc {
class ByteBuffer;
}

namespace broker::rpc {

/// The bytes of a request in one piece, which its receiver may write to.
struct Message {
    std::unique_ptr<std::byte[]> memory;
    base::MutableView bytes;
    /// The records of its batch, if they are where gRPC has received them. Then the batch in
    /// `bytes` is only a header.
    std::vector<base::View> records;
    replication::streams::Received received;
    io::MemoryHold hold;     // none if it is small
    size_t field_count = 0;  // 0 if it is small
};

/// Takes a request out of gRPC's buffers once there is memory to work on it: for the request, and
/// for the batch that is made of its records. On one shard.
class MessageReader {
  public:
    /// Where the records of a long batch may lie in the message.
    enum class Records : uint8_t { in_bytes, where_received };
    MessageReader(Memory& memory, io::Shard& shard, const config::Differences& differences,
                  Records where = Records::in_bytes);

    /// `done` is called now or later, unless cancel() comes before.
    /// `from` is emptied at once. kInvalidArgument: it has too many records or other entries.
    /// kResourceExhausted: too much is received and waits already.
    using Done = base::Function<void(base::Result<std::shared_ptr<Message>>)>;
    void read(grpc::ByteBuffer& from, Done done);
    void cancel();

  private:
    Memory& memory_;
    io::Shard& shard_;
    const size_t max_fields_;
    const Records where_;
    std::shared_ptr<Message> waiting_;  // for memory
    io::MemoryHold received_;           // while it waits
    std::unique_ptr<io::MemoryBudget::Wait> wait_;
};

/// A message of these pieces. The payload is not copied, and its owner held until it has left.
std::shared_ptr<grpc::ByteBuffer> to_grpc(const base::Bytes& head, const base::Slice& payload = {});

}  // namespace broker::rpc
