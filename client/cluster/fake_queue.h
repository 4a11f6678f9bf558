#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "proto/broker.pb.h"

namespace client {

/// The share partition of a FakeCluster. Its locks never expire.
class FakeQueue {
  public:
    void add(const std::string& value) { entries_.push_back({.value = value}); }
    moldau::broker::v1::ShareConsumeReply consume(int64_t member,
                                                  const moldau::broker::v1::ShareConsumeRequest&);
    void release(int64_t member);

  private:
    struct Entry {
        std::string value;
        int64_t holder = 0;  // 0: none
        int32_t delivery_count = 0;
        bool done = false;
    };

    bool acknowledge(int64_t member, const moldau::broker::v1::Acknowledgement&);

    std::vector<Entry> entries_;  // by offset
};

}  // namespace client
