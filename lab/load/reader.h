#pragma once
#include <cstdint>

namespace cli::load {

/// Reads every partition, whatever the client, and notes what it gets.
class Reader {
  public:
    virtual ~Reader() = default;
    /// Takes what comes within a moment.
    virtual void step() = 0;
    /// Up to where it has read a partition, also where the last offsets have no message.
    virtual int64_t position(uint32_t partition) const = 0;
};

/// Takes part in the group, likewise. It notes what it is assigned and what it commits, too.
class Member {
  public:
    virtual ~Member() = default;
    virtual void step() = 0;
    /// Up to the last message that it was given.
    virtual void commit() = 0;
    /// Whether it may leave, once nothing is written any more.
    virtual bool is_done() { return true; }
};

}  // namespace cli::load
