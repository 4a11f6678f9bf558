#include "services/transactions/coordinators.h"

#include <algorithm>
#include <utility>

#include "common/io/process.h"
#include "common/io/trusted_clock.h"
#include "services/coordination/replies.h"

namespace transactions {

using coordination::CoordinatorLog;
using coordination::reply_on;
using kafka::ErrorCode;

namespace {

class RealClocks final : public Clocks {
  public:
    Now now() override {
        return {io::monotonic_clock(), io::wall_clock(), io::is_short_of_memory()};
    }
    Now trusted_now() override { return {io::monotonic_clock(), io::trusted_clock()}; }
};

}  // namespace

Coordinators::Coordinators(io::Shards& shards, const Config& config, Environment& environment,
                           std::unique_ptr<Clocks> clocks)
    : Directory(shards,
                [this](int32_t index, std::unique_ptr<CoordinatorLog> log) {
                    auto& counts = counts_[log->shard().index()];
                    return std::make_shared<Coordinator>(index, std::move(log), shards_, config_,
                                                         environment_, *clocks_, counts,
                                                         broker_start_);
                }),
      config_(config),
      environment_(environment),
      clocks_(clocks ? std::move(clocks) : std::make_unique<RealClocks>()),
      broker_start_(clocks_->now().instant),
      counts_(shards.count()) {}

void Coordinators::submit(io::Shard& from, Request request, Reply<Response> reply) {
    const auto partition = partition_of(transactional_id_of(request));
    at(partition, [request = std::move(request),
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
    const auto partition = partition_of(request.transactional_id);
    at(partition, [request = std::move(request),
                   reply = reply_on(from, std::move(reply))](Coordinator* c) mutable {
        reply(c != nullptr ? c->verify(request)
                           : std::vector(request.partitions.size(), ErrorCode::not_coordinator));
    });
}

void Coordinators::describe(io::Shard& from, kafka::DescribeTransactionsRequest request,
                            Reply<kafka::DescribeTransactionsResponse> reply) {
    using State = kafka::DescribeTransactionsResponse::TransactionState;
    const auto one = [](Coordinator* c, const std::string& id, Reply<State> put) {
        if (c != nullptr) return put(c->describe(id));
        put({.error_code = ErrorCode::not_coordinator, .transactional_id = id});
    };
    auto done = [reply = std::move(reply)](std::vector<State> states) mutable {
        reply({.transaction_states = std::move(states)});
    };
    gather<State>(from, std::move(request.transactional_ids), one, std::move(done));
}

void Coordinators::list(io::Shard& from, kafka::ListTransactionsRequest request,
                        base::Function<bool(const ListedTransaction&)> keep,
                        Reply<coordination::Listing<ListedTransaction>> reply) {
    coordination::Lister<Coordinator, kafka::ListTransactionsRequest, ListedTransaction>::run(
        {*this, from, std::move(request), std::move(keep), std::move(reply)});
}

void Coordinators::select(io::Shard& from, const std::function<bool(Coordinator&)>& predicate,
                          Reply<std::vector<int32_t>> reply) {
    struct Selection {
        int32_t missing;
        Reply<std::vector<int32_t>> reply;
        std::vector<int32_t> selected = {};
    };
    const int32_t count = partitions();
    if (count == 0) return reply({});
    const auto selection = std::make_shared<Selection>(Selection{count, std::move(reply)});
    for (int32_t index = 0; index < count; ++index) {
        auto done = reply_on<bool>(from, [selection, index](bool is_selected) {
            if (is_selected) selection->selected.push_back(index);
            if (--selection->missing == 0) selection->reply(std::move(selection->selected));
        });
        at(index, [predicate, done = std::move(done)](Coordinator* c) mutable {
            done(c != nullptr && predicate(*c));
        });
    }
}

void Coordinators::hold_commits(io::Shard& from, const base::Uuid& cut,
                                std::chrono::milliseconds duration,
                                Reply<std::vector<int32_t>> reply) {
    select(
        from, [cut, duration](Coordinator& c) { return c.hold_commits(cut, duration); },
        std::move(reply));
}

void Coordinators::release_commits(io::Shard& from, const base::Uuid& cut,
                                   Reply<std::vector<int32_t>> reply) {
    select(
        from, [cut](Coordinator& c) { return c.release_commits(cut); }, std::move(reply));
}

Coordinators::Stats Coordinators::stats(const io::Shard& here) const {
    Stats all{{}, counts_[here.index()]};
    for (const auto& [index, coordinator] : on(here)) {
        if (coordinator->serving() != ErrorCode::none) continue;
        const auto one = coordinator->transactions().stats(clocks_->now());
        all.ids += one.ids;
        all.open += one.open;
        all.overdue_ms = std::max(all.overdue_ms, one.overdue_ms);
        all.used = std::max(all.used, one.used);
    }
    return all;
}

}  // namespace transactions
