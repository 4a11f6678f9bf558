#include "broker/link/links.h"

#include "broker/link/copier.h"
#include "broker/link/network_peers.h"
#include "broker/link/rate_limits.h"
#include "broker/link/sync/supervisors.h"
#include "common/io/run_on.h"

namespace broker::linking {

struct Links::Parts {
    Parts(Services& services, Local& first)
        : peers(services, first), supervisors(services, first, peers) {}

    NetworkPeers peers;
    RateLimits rate_limits;
    std::vector<std::unique_ptr<Copier>> copiers;  // by shard
    Supervisors supervisors;

    LinkFiguresByName figures(size_t shard) const {
        LinkFiguresByName out = copiers[shard]->figures();
        if (shard == 0) supervisors.add_figures(out);
        return out;
    }
};

Links::Links(Services& services, std::vector<std::unique_ptr<Local>>& locals)
    : locals_(locals), parts_(std::make_unique<Parts>(services, *locals.front())) {
    for (const auto& local : locals) {
        parts_->copiers.push_back(
            std::make_unique<Copier>(services, *local, parts_->peers, parts_->rate_limits));
        local->link_figures = [this, shard = local->shard.index()] {
            return parts_->figures(shard);
        };
    }
}

Links::~Links() = default;

void Links::on_image() {
    locals_.front()->shard.post([this] { parts_->supervisors.on_image(); });
    for (size_t i = 0; i < locals_.size(); ++i)
        locals_[i]->shard.post([this, i] { parts_->copiers[i]->on_image(); });
}

void Links::stop() {
    io::run_on(locals_.front()->shard, [this] { parts_->supervisors.stop(); });
    parts_->peers.stop();
    for (size_t i = 0; i < locals_.size(); ++i)
        io::run_on(locals_[i]->shard, [&] { parts_->copiers[i]->stop(); });
}

}  // namespace broker::linking
