#include "broker/requests/cluster_view.h"

#include "broker/membership/controller_link.h"
#include "common/io/shard.h"
#include "replication/partitions.h"

namespace broker {

std::vector<const metadata::Broker*> reachable_brokers(const metadata::Image& image,
                                                       std::string_view listener) {
    std::vector<const metadata::Broker*> out;
    for (const auto& [id, broker] : image.brokers())
        if (!broker->fenced && broker->endpoint(listener) != nullptr) out.push_back(broker.get());
    return out;
}

int32_t shown_controller(const metadata::Image& image, std::string_view listener, int32_t active,
                         absl::BitGen& random) {
    if (image.active(base::BrokerId{active})) return active;
    const auto others = reachable_brokers(image, listener);
    if (others.empty()) return metadata::kNoBroker.value;
    return others[absl::Uniform<size_t>(random, 0, others.size())]->id.value;
}

int32_t shown_controller(const Call& call) {
    return shown_controller(*call.local.image, call.listener,
                            call.services.controller.controller_id(), call.local.random);
}

bool in_session(const Call& call) {
    return call.local.in_session && io::monotonic_clock() < call.services.partitions.session_end();
}

}  // namespace broker
