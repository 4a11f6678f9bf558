#pragma once
#include <cstdint>

namespace lab::load {

/// Reads every partition with any client, and records the messages.
class Reader {
  public:
    virtual ~Reader() = default;
    /// Polls once, with a short timeout.
    virtual void step() = 0;
    /// How far it has read a partition, including trailing offsets without a message.
    virtual int64_t position(uint32_t partition) const = 0;
};

/// A group member with any client. It records its messages, assignments and commits.
class Member {
  public:
    virtual ~Member() = default;
    virtual void step() = 0;
    /// Commits up to the last message that it has received.
    virtual void commit() = 0;
    /// Whether it may leave the group, once producers have stopped.
    virtual bool is_done() { return true; }
};

}  // namespace lab::load
