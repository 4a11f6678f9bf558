#include "broker/requests/worker_job.h"

#include <chrono>
#include <string>
#include <utility>

#include "broker/requests/quota_wait.h"
#include "broker/requests/quotas.h"
#include "broker/shard/fair_worker.h"

namespace broker {

void run_on_worker(CallPtr call, WorkerJob job) {
    FairWorker& worker = *call->services.request_worker;
    const std::string user = user_for_turns(call->principal.get(), call->client_host);
    worker.run(user, [call = std::move(call), job = std::move(job)](bool runs) mutable {
        const auto start = std::chrono::steady_clock::now();
        base::Function<void()> rest = runs ? job() : nullptr;
        const auto busy = std::chrono::steady_clock::now() - start;
        auto& shard = call->local.shard;
        shard.post(
            [call = std::move(call), job = std::move(job), rest = std::move(rest), busy]() mutable {
                if (limits_request_time(*call)) spend_request_time(*call, busy);
                const RequestTime time(call);
                if (!rest) rest = job();
                rest();
            });
    });
}

}  // namespace broker
