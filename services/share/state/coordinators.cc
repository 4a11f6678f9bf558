#include "services/share/state/coordinators.h"

#include <memory>
#include <utility>

#include "services/coordination/replies.h"

namespace share::state {

Coordinators::Coordinators(io::Shards& shards, const Config& config, const Environment& environment)
    : Directory(
          shards,
          [this, &environment](int32_t index, std::unique_ptr<coordination::CoordinatorLog> log) {
              return std::make_shared<Coordinator>(index, std::move(log), shards_, config_,
                                                   environment, broker_start_);
          }),
      config_(config),
      broker_start_(shards.at(0).now()) {}

void Coordinators::submit(io::Shard& from, Request request, Reply reply) {
    const auto partition = partition_of(to_string(key_of(request)));
    at(partition, [request = std::move(request),
                   reply = coordination::reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c == nullptr) return reply({{kafka::ErrorCode::not_coordinator}});
        c->submit(request, std::move(reply));
    });
}

void Coordinators::topics_deleted() {
    for (int32_t index = 0; index < partitions(); ++index)
        at(index, [](Coordinator* c) {
            if (c != nullptr) c->topics_deleted();
        });
}

}  // namespace share::state
