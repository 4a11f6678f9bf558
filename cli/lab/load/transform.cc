#include <chrono>
#include <random>
#include <utility>

#include "cli/lab/load/client_threads.h"
#include "cli/lab/load/membership.h"
#include "cli/lab/load/shared.h"
#include "cli/lab/load/transactor.h"

namespace lab::load {
namespace {

/// A consume-transform-produce loop, as in Kafka Streams. It produces one value for each message,
/// in one transaction with the offset, so that each input ends up with exactly one output.
class Transformer {
  public:
    Transformer(Shared& shared, uint32_t process)
        : shared_(shared),
          process_(process),
          random_(shared.options.run + process),
          outputs_(shared.partitions_for(Use::transformed)),
          transactor_(shared, process, shared.transformed),
          member_(shared, process, "transformers", shared.options.transactional_topics) {
        member_.before_revocation = [this] { inputs_.clear(); };
    }

    void run() {
        while (!is_done()) {
            gather();
            // After the input has ended, also commit the offsets of markers after the last message.
            if (inputs_.empty() && (!shared_.no_more_input || member_.positions().empty()))
                continue;
            if (!transact()) member_.rewind();
            inputs_.clear();
        }
        begin_closing();
    }

  private:
    using Clock = std::chrono::steady_clock;

    void gather() {
        constexpr size_t max_inputs = 50;
        constexpr std::chrono::milliseconds max_wait{50};
        constexpr int wait_ms = 10;
        const auto until = Clock::now() + max_wait;
        while (inputs_.size() < max_inputs && Clock::now() < until) {
            const cli::RdMessage message = member_.poll(wait_ms);
            if (message)
                inputs_.emplace_back(
                    shared_.number_of(rd_kafka_topic_name(message->rkt), message->partition),
                    message->offset);
        }
    }

    /// Returns false if the transaction was not committed, or is in doubt.
    bool transact() {
        if (!transactor_.begin()) return false;
        for (const auto& [partition, offset] : inputs_) {
            shared_.history.add({.op = Op::made_of,
                                 .process = process_,
                                 .partition = partition,
                                 .offset = offset,
                                 .value = transactor_.next_value()});
            transactor_.sender().send(outputs_[random_() % outputs_.size()]);
        }
        constexpr uint32_t fates = 40;
        const uint64_t fate = shared_.no_more_input ? fates : random_() % fates;
        if (fate == 0) {
            transactor_.commit_as_zombie();
            return false;
        }
        if (fate < 3) {
            transactor_.abort();
            return false;
        }
        return member_.commit([this](rd_kafka_topic_partition_list_t* offsets) {
            return transactor_.send_offsets(offsets, member_.client()) && transactor_.commit()
                       ? RD_KAFKA_RESP_ERR_NO_ERROR
                       : RD_KAFKA_RESP_ERR__FAIL;
        });
    }

    /// Whether the group has committed all of its input.
    bool is_done() {
        if (!shared_.no_more_input) return false;
        if (shared_.given_up) return true;  // `input_ends` may not be set
        const auto now = Clock::now();
        constexpr std::chrono::milliseconds poll_interval{500};
        if (now < next_poll_) return false;
        if (until_ == Clock::time_point{}) until_ = shared_.deadline();
        next_poll_ = now + poll_interval;
        std::map<uint32_t, int64_t> ends;
        for (const uint32_t input : shared_.partitions_for(Use::transactional))
            ends[input] = shared_.input_ends[input].second;
        if (member_.has_committed(ends)) return true;
        if (!shared_.is_over(until_)) return false;
        shared_.log("process " + std::to_string(process_) +
                    " has not transformed everything in time");
        return true;
    }

    Shared& shared_;
    uint32_t process_;
    std::mt19937_64 random_;
    std::vector<uint32_t> outputs_;
    Transactor transactor_;
    std::vector<std::pair<uint32_t, int64_t>> inputs_;  // partition and offset
    Membership member_;
    Clock::time_point next_poll_, until_;
};

}  // namespace

void transform(Shared& shared, uint32_t process) { Transformer(shared, process).run(); }

}  // namespace lab::load
