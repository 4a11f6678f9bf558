#include "broker/registry/worker.h"

#include <utility>

namespace broker::schemas {

void Worker::run(const std::string& user, Job job) {
    jobs_.run(user, [this, job = std::move(job)](bool runs) mutable {
        if (!runs) return job(nullptr);
        cache_.time_limit() = base::TimeLimit(jobs_.cpu_clock(), kMaxJobSeconds);
        job(&cache_);
    });
}

}  // namespace broker::schemas
