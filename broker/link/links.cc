#include "broker/link/links.h"

#include "broker/link/copier.h"
#include "broker/link/rate_limits.h"
#include "io/run_on.h"

namespace broker::linking {

struct Links::Parts {
    RateLimits rate_limits;
    std::vector<std::unique_ptr<Copier>> copiers;  // by shard

    LinkFiguresByName figures(size_t shard) const { return copiers[shard]->figures(); }
};

Links::Links(Services& services, std::vector<std::unique_ptr<Local>>& locals)
    : locals_(locals), parts_(std::make_unique<Parts>()) {
    for (const auto& local : locals) {
        parts_->copiers.push_back(std::make_unique<Copier>(services, *local, parts_->rate_limits));
        local->link_figures = [this, shard = local->shard.index()] {
            return parts_->figures(shard);
        };
    }
}

Links::~Links() = default;

void Links::on_image() {
    for (size_t i = 0; i < locals_.size(); ++i)
        locals_[i]->shard.post([this, i] { parts_->copiers[i]->on_image(); });
}

void Links::stop() {
    for (size_t i = 0; i < locals_.size(); ++i)
        io::run_on(locals_[i]->shard, [&] { parts_->copiers[i]->stop(); });
}

}  // namespace broker::linking
