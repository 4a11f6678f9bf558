#pragma once
#include <cstddef>
#include <list>
#include <map>
#include <utility>

#include "broker/requests/produce_window.h"
#include "common/base/function.h"
#include "common/base/ids.h"

namespace broker::rpc {

/// Holds back unary Produce calls, of which one connection may have any number open. Those for one
/// partition share a ProduceWindow, and wait for it in order. One for each shard.
class ProduceQueues {
  public:
    using Key = std::pair<size_t, base::TopicPartition>;  // Client::connection
    /// Schedules a queued call, or returns false if it has already ended. Must not call back.
    using Resume = base::Function<bool()>;

    /// Whether the call may begin now. If not, enqueue() it. Each call that begins, now or when it
    /// is resumed, must complete().
    bool try_begin(const Key& key, size_t bytes, base::InstantMs now) {
        auto& queue = queues_[key];
        if (!queue.waiting.empty() || !queue.window.admits(now)) return false;
        queue.begin(bytes);
        return true;
    }
    void enqueue(const Key& key, size_t bytes, Resume resume) {
        queues_.at(key).waiting.push_back({bytes, std::move(resume)});
    }
    void complete(const Key& key, size_t bytes, base::InstantMs now) {
        auto& queue = queues_.at(key);
        queue.window.complete(bytes, now);
        for (auto& next = queue.waiting; !next.empty() && queue.window.admits(now);
             next.pop_front())
            if (next.front().resume()) queue.begin(next.front().bytes);
        if (--queue.in_flight == 0) queues_.erase(key);
    }

  private:
    struct Waiting {
        size_t bytes;
        Resume resume;
    };
    struct Queue {
        ProduceWindow window;
        std::list<Waiting> waiting;  // allocates nothing while empty
        size_t in_flight = 0;        // calls

        void begin(size_t bytes) {
            window.begin(bytes);
            ++in_flight;
        }
    };

    std::map<Key, Queue> queues_;  // only those with a call in flight
};

}  // namespace broker::rpc
