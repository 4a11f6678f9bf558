#include "tests/cluster_sim/broker.h"

#include "common/metadata/features.h"
#include "storage/tiering/context.h"

namespace cluster_sim {

namespace {

std::vector<std::unique_ptr<broker::Local>> locals_of(const Broker::Surroundings& around) {
    std::vector<std::unique_ptr<broker::Local>> locals;
    locals.push_back(std::make_unique<broker::Local>(around.shards.at(0), around.settings));
    return locals;
}

}  // namespace

Broker::Broker(const Surroundings& around, broker::BucketSetup bucket)
    : around_(around),
      locals_(locals_of(around)),
      tiers_(std::move(bucket), around.settings, around.shards, locals_, around.link),
      partitions_(around.shards, around.disk, around.store, around.settings.id,
                  around.settings.log_dirs),
      streams_(around.network, around.settings.id.value, around.shards, partitions_,
               around.find_streams),
      isr_changes_(shard(), around.link, partitions_, around.settings.id),
      follower_(around.settings, around.shards, around.home, partitions_, groups_, transactions_,
                share_state_, locals_),
      health_(around.settings, around.shards, partitions_, around.service),
      registration_(around.home, around.link, around.settings.cluster.heartbeat) {
    tiers_.context(0).random = [&world = around.network.world()] { return world.draw(); };
    partitions_.connect({{&streams_, &isr_changes_, &tiers_.context(0)}});
    registration_.on_epoch([this](int64_t epoch) { follower_.registered(epoch); });
    registration_.set_health(health_);
    registration_.on_session(around.settings.cluster.session, [this](bool in_session) {
        partitions_.set_in_session(in_session);
        health_.set_in_session(in_session);
    });
    registration_.on_session_end([this](InstantMs end) {
        session_end_ = end;
        partitions_.set_session_end(end);
    });
    follower_.on_progress([this](int64_t index) { registration_.caught_up_to(index, false); });
}

Broker::~Broker() {
    registration_.stop();
    around_.link.stop();
}

void Broker::join() {
    World& world = around_.network.world();
    metadata::Broker self;
    self.id = around_.settings.id;
    self.incarnation = base::Uuid::from_random(world.draw(), world.draw());
    self.features = metadata::supported_features();
    registration_.start(self, around_.settings.cluster_id, -1,
                        [this](const kafka::Outcome<int64_t>& epoch) {
                            CHECK(epoch.ok()) << epoch.error().message;
                            enter_service(*epoch);
                        });
}

void Broker::enter_service(int64_t epoch) {
    tiers_.start(around_.settings.cluster_id, epoch, follower_, "");
    around_.service.subscribe(around_.home, [this](const auto& image, const auto& delta) {
        follower_.take(image, delta);
    });
    follower_.when_at(epoch, around_.home, [this] {
        registration_.serve([this](int64_t) {
            partitions_.maintain_every(std::chrono::seconds(5), around_.settings.retention_check);
        });
    });
}

}  // namespace cluster_sim
