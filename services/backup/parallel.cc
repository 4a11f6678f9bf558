#include "services/backup/parallel.h"

#include <algorithm>
#include <atomic>
#include <thread>
#include <utility>
#include <vector>

namespace backup {

base::Status for_each_parallel(size_t count, size_t threads,
                               const std::function<base::Status(size_t)>& work) {
    std::atomic<size_t> next = 0;
    std::atomic<bool> has_failed = false;
    base::Status first_error;
    const auto run = [&] {
        for (size_t i = next++; i < count && !has_failed; i = next++)
            if (auto status = work(i); !status.ok() && !has_failed.exchange(true))
                first_error = std::move(status);
    };
    std::vector<std::thread> others;
    for (size_t i = 1; i < std::min(count, threads); ++i) others.emplace_back(run);
    run();
    for (auto& thread : others) thread.join();
    return first_error;
}

}  // namespace backup
