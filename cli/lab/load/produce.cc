#include "cli/lab/load/sender.h"
#include "cli/lab/load/shared.h"

namespace lab::load {

void produce(Shared& shared, uint32_t process) {
    constexpr uint64_t max_pending = 2000;
    constexpr int wait_ms = 2;
    const std::vector<uint32_t> partitions = shared.partitions_for(Use::plain);
    Pace pace(static_cast<double>(shared.options.rate) / shared.options.producers);
    uint64_t& counter = shared.next_values[process];
    while (!shared.no_more_sends) {
        const auto sender = make_sender(shared, process, shared.plain, counter);
        while (!shared.no_more_sends && !sender->broken()) {
            if (sender->pending() >= max_pending || pace.is_ahead()) {
                sender->poll(wait_ms);
                continue;
            }
            // Consecutive values for one partition produce batches of more than one record.
            constexpr uint64_t run_length = 5;
            const auto& program = shared.options.program;
            sender->send(program
                             ? static_cast<uint32_t>(program->add_input())
                             : partitions[(process + counter / run_length) % partitions.size()]);
            pace.count_one();
            sender->poll(0);
        }
    }
}

}  // namespace lab::load
