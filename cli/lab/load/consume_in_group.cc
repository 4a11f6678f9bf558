#include <chrono>
#include <memory>

#include "cli/lab/load/client_threads.h"
#include "cli/lab/load/heartbeat_member.h"
#include "cli/lab/load/membership.h"
#include "cli/lab/load/native.h"
#include "cli/lab/load/python.h"
#include "cli/lab/load/reader.h"
#include "cli/lab/load/shared.h"

namespace lab::load {
namespace {

class RdMember final : public Member {
  public:
    RdMember(Shared& shared, uint32_t process, const std::string& group)
        : shared_(shared), membership_(shared, process, group, shared.options.topics) {
        // Lost partitions already belong to another member, so their commit is rejected.
        membership_.before_revocation = [this] { RdMember::commit(); };
    }
    /// librdkafka may never complete a commit that is made while it closes.
    ~RdMember() override { membership_.before_revocation = nullptr; }

    void step() override {
        constexpr int wait_ms = 50;
        membership_.poll(wait_ms);
    }
    /// Commits synchronously.
    void commit() override {
        if (membership_.positions().empty() || shared_.cluster_lost) return;
        membership_.commit(
            [this](rd_kafka_topic_partition_list_t* offsets) { return send_commit(offsets); });
    }

  private:
    /// rd_kafka_commit() would wait a whole session for a coordinator that is gone.
    rd_kafka_resp_err_t send_commit(const rd_kafka_topic_partition_list_t* offsets) {
        constexpr int wait_ms = 50;
        const std::unique_ptr<rd_kafka_queue_t, cli::Destroy<rd_kafka_queue_destroy>> results(
            rd_kafka_queue_new(membership_.client()));
        const auto error =
            rd_kafka_commit_queue(membership_.client(), offsets, results.get(), nullptr, nullptr);
        if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return error;
        const auto deadline = shared_.deadline();
        while (!shared_.cluster_lost && std::chrono::steady_clock::now() < deadline) {
            const std::unique_ptr<rd_kafka_event_t, cli::Destroy<rd_kafka_event_destroy>> result(
                rd_kafka_queue_poll(results.get(), wait_ms));
            if (result) return rd_kafka_event_error(result.get());
        }
        return RD_KAFKA_RESP_ERR__TIMED_OUT;
    }

    const Shared& shared_;
    Membership membership_;
};

std::unique_ptr<Member> make_member(Shared& shared, uint32_t process) {
    if (shared.options.python) return python_member(shared, process);
    if (shared.options.native) return native_member(shared, process);
    return std::make_unique<RdMember>(shared, process, "group");
}

void run_member(Shared& shared, const std::unique_ptr<Member>& member) {
    using Clock = std::chrono::steady_clock;
    constexpr std::chrono::milliseconds commit_interval{300};
    auto next_commit = Clock::now();
    const auto step_and_commit = [&] {
        member->step();
        if (Clock::now() < next_commit) return;
        member->commit();
        next_commit = Clock::now() + commit_interval;
    };
    while (!shared.end) step_and_commit();
    const auto until = shared.deadline();
    bool done = false;
    while (!done && !shared.is_over(until)) {
        step_and_commit();
        done = member->is_done();
    }
    if (!done) ++shared.stuck;
    member->commit();
    begin_closing();
}

}  // namespace

void consume_in_group(Shared& shared, uint32_t process) {
    run_member(shared, make_member(shared, process));
}

void consume_as_classic_member(Shared& shared, uint32_t process) {
    run_member(shared, std::make_unique<RdMember>(shared, process, "mixed"));
}

void consume_as_heartbeat_member(Shared& shared, uint32_t process) {
    run_member(shared, heartbeat_member(shared, process, shared.options.group("mixed")));
}

}  // namespace lab::load
