#include <chrono>
#include <random>
#include <thread>

#include "cli/lab/load/keys.h"
#include "cli/lab/load/sender.h"
#include "cli/lab/load/shared.h"
#include "cli/lab/load/transactor.h"

namespace lab::load {
namespace {

/// Usually a few values, and occasionally more than fit in one batch.
uint32_t draw_size(std::mt19937_64& random) {
    constexpr uint32_t few = 12;
    constexpr uint32_t many = 400;
    return 1 + static_cast<uint32_t>(random() % (random() % 16 == 0 ? many : few));
}

void finish(Transactor& transactor, std::mt19937_64& random) {
    constexpr uint32_t fates = 24;
    const uint64_t fate = random() % fates;
    if (fate == 0) transactor.commit_as_zombie();
    else if (fate < 5) transactor.abort();
    else transactor.commit();
}

}  // namespace

void transact(Shared& shared, uint32_t process) {
    std::mt19937_64 random(shared.options.run + process);
    const std::vector<uint32_t> partitions = shared.partitions_for(Use::transactional);
    Transactor transactor(shared, process, shared.transactional);
    Keys keys(shared, process);
    while (!shared.no_more_sends) {
        std::this_thread::sleep_for(std::chrono::milliseconds(random() % 100));
        if (!transactor.begin()) continue;
        for (uint32_t left = draw_size(random); left > 0; --left)
            if (!keys.none() && random() % 4 == 0) keys.change_one(transactor.sender(), random);
            else transactor.sender().send(partitions[random() % partitions.size()]);
        finish(transactor, random);
    }
}

void write_keys(Shared& shared, uint32_t process) {
    constexpr double changes_per_second = 60;
    constexpr int wait_ms = 5;
    std::mt19937_64 random(shared.options.run + process);
    Keys keys(shared, process);
    Pace pace(changes_per_second);
    uint64_t counter = 0;
    while (!shared.no_more_sends) {
        const auto sender = make_sender(shared, process, shared.keys, counter);
        while (!shared.no_more_sends && !sender->broken()) {
            if (!pace.is_ahead()) {
                keys.change_one(*sender, random);
                pace.count_one();
            }
            sender->poll(wait_ms);
        }
    }
}

}  // namespace lab::load
