#include "transactions/coordinators.h"

#include <algorithm>
#include <utility>

#include "coordination/replies.h"
#include "io/trusted_clock.h"

namespace transactions {

using coordination::back_to;
using coordination::Gather;
using coordination::Journal;
using kafka::ErrorCode;

namespace {

class RealClocks final : public Clocks {
  public:
    Now now() override { return {io::monotonic_clock(), io::wall_clock()}; }
    Now trusted_now() override { return {io::monotonic_clock(), io::trusted_clock()}; }
};

}  // namespace

Coordinators::Coordinators(io::Shards& shards, const Config& config, Outside& outside,
                           std::unique_ptr<Clocks> clocks)
    : shards_(shards),
      config_(config),
      outside_(outside),
      clocks_(clocks ? std::move(clocks) : std::make_unique<RealClocks>()),
      counts_(shards.count()),
      directory_(shards, [this](int32_t index, std::unique_ptr<Journal> journal) {
          auto& counts = counts_[journal->shard().index()];
          return std::make_shared<Coordinator>(index, std::move(journal), shards_, config_,
                                               outside_, *clocks_, counts);
      }) {}

void Coordinators::follow(int32_t index, std::unique_ptr<Journal> journal) {
    directory_.with(index, std::move(journal), [](Coordinator& c) { c.follow(); });
}

void Coordinators::follow(int32_t index, replication::Partition& partition) {
    follow(index, coordination::journal_of(partition));
}

void Coordinators::lead(int32_t index, std::unique_ptr<Journal> journal, base::LeaderEpoch epoch) {
    directory_.with(index, std::move(journal), [epoch](Coordinator& c) { c.lead(epoch); });
}

void Coordinators::lead(int32_t index, replication::Partition& partition, base::LeaderEpoch epoch) {
    lead(index, coordination::journal_of(partition), epoch);
}

void Coordinators::remove(int32_t index, base::Function<void()> done) {
    directory_.remove(index, std::move(done));
}

// ------------------------------------------------------------------------------------ requests

void Coordinators::ask(io::Shard& from, Request request, Reply<Answer> reply) {
    const auto partition = directory_.partition_of(transactional_id_of(request));
    directory_.at(partition, [request = std::move(request),
                              reply = back_to(from, std::move(reply))](Coordinator* c) mutable {
        if (c == nullptr) return reply({.error = ErrorCode::not_coordinator});
        c->ask(std::move(request), std::move(reply));
    });
}

void Coordinators::initialize(io::Shard& from, InitProducerId request, Reply<Answer> reply) {
    ask(from, std::move(request), std::move(reply));
}

void Coordinators::add(io::Shard& from, AddPartitions request, Reply<Answer> reply) {
    ask(from, std::move(request), std::move(reply));
}

void Coordinators::end(io::Shard& from, EndTransaction request, Reply<Answer> reply) {
    ask(from, std::move(request), std::move(reply));
}

void Coordinators::verify(io::Shard& from, AddPartitions request,
                          Reply<std::vector<ErrorCode>> reply) {
    const auto partition = directory_.partition_of(request.transactional_id);
    directory_.at(partition, [request = std::move(request),
                              reply = back_to(from, std::move(reply))](Coordinator* c) mutable {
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
            back_to<State>(from, [gather, i](State state) { gather->put(i, std::move(state)); });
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

Coordinators::Figures Coordinators::figures(const io::Shard& here) const {
    Figures all;
    for (const auto& [index, coordinator] : directory_.on(here)) {
        if (coordinator->serving() != ErrorCode::none) continue;
        const auto one = coordinator->transactions().figures(clocks_->now());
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
