#pragma once
#include <cstddef>
#include <memory>
#include <optional>

#include "common/base/bytes.h"
#include "common/base/status.h"

namespace transport {

/// A flag for compression and a big-endian length precede each gRPC message.
inline constexpr size_t message_prefix_bytes = 5;

/// The memory that a connection is read into. It joins the payloads of DATA frames in place, so
/// each message is contiguous. The rest of a long message is read straight to its final position.
class MessageBuffer {
  public:
    /// How far a read goes beyond the message in progress. Those bytes are copied.
    static constexpr size_t read_ahead_bytes = 32 << 10;

    explicit MessageBuffer(size_t max_message_bytes) : max_message_bytes_(max_message_bytes) {}

    /// The destination of the next read. Invalidates the messages returned so far.
    base::MutableView space();
    /// Adds a payload that lies in space(), after any earlier one.
    void append(base::View payload);
    /// The next complete message. kResourceExhausted if it is too large, kInvalidArgument if it is
    /// compressed. After an error, call clear().
    base::Result<std::optional<base::View>> next();
    /// Gives a message that next() has returned an owner. A short one is copied; a long one keeps
    /// the memory, and the next space() uses other memory.
    base::Slice keep(base::View message);
    void clear() { begin_ = end_ = 0; }
    /// Lets the next space() release the memory that only earlier messages needed.
    void allow_shrinking() { peak_ = 0; }
    size_t capacity() const { return capacity_; }

  private:
    std::optional<size_t> next_length() const;

    const size_t max_message_bytes_;
    std::shared_ptr<std::byte[]> memory_;
    size_t capacity_ = 0;  // 0 once a message has kept the memory
    size_t peak_ = 0;      // the largest capacity needed since allow_shrinking()
    size_t begin_ = 0;     // of the payload that next() has not returned
    size_t end_ = 0;
};

}  // namespace transport
