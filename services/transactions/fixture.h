#pragma once
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "services/transactions/transactions.h"

namespace transactions {

using kafka::ErrorCode;

/// A coordinator whose writes and markers complete only when the test says so.
class TransactionsTest : public testing::Test {
  protected:
    TransactionsTest() { collect(ids->loaded(now(), epoch)); }

    Now now() const { return {time, 1'700'000'000'000 + time + wall_step, is_short_of_memory}; }
    bool is_short_of_memory = false;
    void collect(Effects effects) {
        for (const auto& a : effects.responses) {
            EXPECT_FALSE(responses.contains(a.to)) << "answered twice";
            responses.emplace(a.to, a);
        }
        for (auto& w : effects.writes) writes.push_back(std::move(w));
        for (auto& m : effects.markers) markers.push_back(std::move(m));
        producer_ids += effects.new_producer_ids;
        while (give_producer_ids && producer_ids > 0) {
            --producer_ids;
            collect(ids->new_producer_id(now(), ++last_producer));
        }
    }

    /// Commits or fails the oldest write.
    void persist(ErrorCode error = ErrorCode::none) {
        ASSERT_FALSE(writes.empty());
        auto write = std::move(writes.front());
        writes.pop_front();
        if (error == ErrorCode::none) log.push_back(std::move(write.record));
        collect(ids->persisted(now(), write.id, error));
    }
    void persist_all() {
        while (!writes.empty()) persist();
    }
    /// Completes the oldest markers with this result for every partition.
    void mark(ErrorCode error = ErrorCode::none) {
        ASSERT_FALSE(markers.empty());
        const auto sent = std::move(markers.front());
        markers.pop_front();
        for (const auto& p : sent.partitions) collect(ids->marked(now(), sent.id, p, error));
    }
    void pass(int64_t ms) {
        for (const auto until = time + ms; time < until;) {
            time = std::min(until, std::max(time + 1, ids->alarm()));
            collect(ids->tick(now()));
        }
    }
    /// Replaces the coordinator with a new one that has replayed the committed records.
    void fail_over() {
        ids = std::make_unique<Transactions>(config);
        writes.clear();
        markers.clear();
        for (const auto& r : log)
            ids->replay(
                *parse(r.key, r.value ? std::optional<base::View>(*r.value) : std::nullopt));
        collect(ids->loaded(now(), ++epoch));
    }

    Response response(RequestId to) {
        if (!responses.contains(to)) ADD_FAILURE() << "no answer to " << to;
        return responses[to];
    }
    ErrorCode error(RequestId to) { return response(to).error; }
    RequestId initialize(Producer expected = {}, const std::string& id = "ord") {
        collect(ids->initialize(now(), {id, 60'000, expected}, ++last));
        return last;
    }
    RequestId add(Producer producer, std::set<Partition> partitions, int16_t version = 2) {
        collect(ids->add(now(), {"ord", producer, std::move(partitions), version}, ++last));
        return last;
    }
    RequestId end(Producer producer, bool commit, int16_t version = 2) {
        collect(ids->end(now(), {"ord", producer, commit, version}, ++last));
        return last;
    }
    /// A client with an open transaction.
    Producer begin(std::set<Partition> partitions = {{"a", 0}, {"b", 1}}, int16_t version = 2) {
        const auto first = initialize();
        persist();
        const auto producer = response(first).producer;
        const auto added = add(producer, std::move(partitions), version);
        persist();
        EXPECT_EQ(error(added), ErrorCode::none);
        return producer;
    }
    State state() { return ids->find("ord")->state; }
    Producer producer() { return ids->find("ord")->producer; }

    Config config{.timeout_check_ms = 1};
    base::InstantMs time = 0;
    int64_t wall_step = 0;  // how far the wall clock has been stepped
    base::LeaderEpoch epoch = 3;
    std::unique_ptr<Transactions> ids = std::make_unique<Transactions>(config);
    RequestId last = 0;
    std::map<RequestId, Response> responses;
    std::deque<Write> writes;
    std::deque<Markers> markers;
    std::vector<Record> log;
    bool give_producer_ids = true;
    size_t producer_ids = 0;  // requested but not yet supplied
    int64_t last_producer = 100;
};

}  // namespace transactions
