#include "transactions/coordinators.h"

#include <algorithm>
#include <utility>

#include "coordination/replies.h"
#include "io/trusted_clock.h"

namespace transactions {

using coordination::CoordinatorLog;
using coordination::Gather;
using coordination::reply_on;
using kafka::ErrorCode;

namespace {

class RealClocks final : public Clocks {
  public:
    Now now() override { return {io::monotonic_clock(), io::wall_clock()}; }
    Now trusted_now() override { return {io::monotonic_clock(), io::trusted_clock()}; }
};

}  // namespace

Coordinators::Coordinators(io::Shards& shards, const Config& config, Environment& environment,
                           std::unique_ptr<Clocks> clocks)
    : shards_(shards),
      config_(config),
      environment_(environment),
      clocks_(clocks ? std::move(clocks) : std::make_unique<RealClocks>()),
      counts_(shards.count()),
      directory_(shards, [this](int32_t index, std::unique_ptr<CoordinatorLog> log) {
          auto& counts = counts_[log->shard().index()];
          return std::make_shared<Coordinator>(index, std::move(log), shards_, config_,
                                               environment_, *clocks_, counts);
      }) {}

void Coordinators::follow(int32_t index, std::unique_ptr<CoordinatorLog> log) {
    directory_.with(index, std::move(log), [](Coordinator& c) { c.follow(); });
}

void Coordinators::follow(int32_t index, replication::Partition& partition) {
    follow(index, coordination::coordinator_log_of(partition));
}

void Coordinators::lead(int32_t index, std::unique_ptr<CoordinatorLog> log,
                        base::LeaderEpoch epoch) {
    directory_.with(index, std::move(log), [epoch](Coordinator& c) { c.lead(epoch); });
}

void Coordinators::lead(int32_t index, replication::Partition& partition, base::LeaderEpoch epoch) {
    lead(index, coordination::coordinator_log_of(partition), epoch);
}

void Coordinators::remove(int32_t index, base::Function<void()> done) {
    directory_.remove(index, std::move(done));
}

// ------------------------------------------------------------------------------------ requests

void Coordinators::submit(io::Shard& from, Request request, Reply<Response> reply) {
    const auto partition = directory_.partition_of(transactional_id_of(request));
    directory_.at(partition, [request = std::move(request),
                              reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        if (c == nullptr) return reply({.error = ErrorCode::not_coordinator});
        c->submit(std::move(request), std::move(reply));
    });
}

void Coordinators::initialize(io::Shard& from, InitProducerId request, Reply<Response> reply) {
    submit(from, std::move(request), std::move(reply));
}

void Coordinators::add(io::Shard& from, AddPartitions request, Reply<Response> reply) {
    submit(from, std::move(request), std::move(reply));
}

void Coordinators::end(io::Shard& from, EndTransaction request, Reply<Response> reply) {
    submit(from, std::move(request), std::move(reply));
}

void Coordinators::verify(io::Shard& from, AddPartitions request,
                          Reply<std::vector<ErrorCode>> reply) {
    const auto partition = directory_.partition_of(request.transactional_id);
    directory_.at(partition, [request = std::move(request),
                              reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        reply(c != nullptr ? c->verify(request)
                           : std::vector(request.partitions.size(), ErrorCode::not_coordinator));
    });
}

void Coordinators::describe(io::Shard& from, kafka::DescribeTransactionsRequest request,
                            Reply<kafka::DescribeTransactionsResponse> reply) {
    using State = kafka::DescribeTransactionsResponse::TransactionState;
    auto& ids = request.transactional_ids;
    auto gather =
        Gather<State>::of(ids.size(), [reply = std::move(reply)](std::vector<State> all) mutable {
            kafka::DescribeTransactionsResponse response;
            response.transaction_states = std::move(all);
            reply(std::move(response));
        });
    for (size_t i = 0; i < ids.size(); ++i) {
        auto put =
            reply_on<State>(from, [gather, i](State state) { gather->put(i, std::move(state)); });
        const auto partition = directory_.partition_of(ids[i]);
        directory_.at(partition,
                      [id = std::move(ids[i]), put = std::move(put)](Coordinator* c) mutable {
                          if (c != nullptr) return put(c->describe(id));
                          State refusal;
                          refusal.transactional_id = std::move(id);
                          refusal.error_code = ErrorCode::not_coordinator;
                          put(std::move(refusal));
                      });
    }
}

void Coordinators::list(io::Shard& from, kafka::ListTransactionsRequest request,
                        base::Function<bool(const ListedTransaction&)> keep,
                        Reply<coordination::Listing<ListedTransaction>> reply) {
    coordination::Lister<Coordinator, kafka::ListTransactionsRequest, ListedTransaction>::run(
        {directory_, from, std::move(request), std::move(keep), std::move(reply)});
}

Coordinators::Stats Coordinators::stats(const io::Shard& here) const {
    Stats all;
    for (const auto& [index, coordinator] : directory_.on(here)) {
        if (coordinator->serving() != ErrorCode::none) continue;
        const auto one = coordinator->transactions().stats(clocks_->now());
        all.ids += one.ids;
        all.open += one.open;
        all.overdue_ms = std::max(all.overdue_ms, one.overdue_ms);
        all.used = std::max(all.used, one.used);
    }
    all.timed_out = counts_[here.index()].timed_out;
    all.refused_ids = counts_[here.index()].refused_ids;
    return all;
}

}  // namespace transactions
