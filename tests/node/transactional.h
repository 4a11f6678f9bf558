#pragma once
#include <chrono>
#include <string>
#include <thread>

#include "common/kafka/messages/add_partitions_to_txn.h"
#include "common/kafka/messages/end_txn.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka/messages/init_producer_id.h"
#include "common/kafka/records/builder.h"
#include "tests/node/node_fixture.h"
#include "tests/node/requests.h"

namespace tests {

/// Sends the requests of a transactional producer, by default with transaction version 2 (KIP-890).
class Transactional {
  public:
    /// `peer` must outlive this object.
    explicit Transactional(Peer& peer) : peer_(peer) {
        kafka::FindCoordinatorRequest find;
        find.key_type = 1;
        find.coordinator_keys = {transactional_id_};
        with_retries([&] {
            return peer_.call<kafka::FindCoordinatorResponse>(find, 4)
                .coordinators.at(0)
                .error_code;
        });
        initialize();
    }

    void initialize() {
        kafka::InitProducerIdRequest init;
        init.transactional_id = transactional_id_;
        init.transaction_timeout_ms = 60'000;
        const auto error = with_retries([&] {
            const auto response = peer_.call<kafka::InitProducerIdResponse>(init, 4);
            set_producer(response.producer_id, response.producer_epoch);
            return response.error_code;
        });
        EXPECT_EQ(error, kafka::ErrorCode::none);
    }
    /// Produces to topic t. With `with_id`, the request includes the transactional id.
    kafka::ErrorCode put(const std::string& value, kafka::Version version = 12,
                         int32_t partition = 0, bool with_id = true) {
        kafka::BatchBuilder builder({.producer_id = id,
                                     .producer_epoch = epoch,
                                     .base_sequence = sequence,
                                     .transactional = true});
        builder.add(1'700'000'000'000, "k", value);
        const auto batch = std::move(builder).build();
        auto request = produce("t", partition, batch);
        if (with_id) request.transactional_id = transactional_id_;
        const auto response = peer_.call<kafka::ProduceResponse>(request, version);
        const auto error = response.responses.at(0).partition_responses.at(0).error_code;
        if (error == kafka::ErrorCode::none) ++sequence;
        return error;
    }
    kafka::ErrorCode add(int32_t partition) {
        kafka::AddPartitionsToTxnRequest request;
        request.v3_and_below_transactional_id = transactional_id_;
        request.v3_and_below_producer_id = id.value;
        request.v3_and_below_producer_epoch = epoch;
        request.v3_and_below_topics = {{"t", {partition}}};
        return with_retries([&] {
            return peer_.call<kafka::AddPartitionsToTxnResponse>(request, 3)
                .results_by_topic_v3_and_below.at(0)
                .results_by_partition.at(0)
                .partition_error_code;
        });
    }
    /// The markers are written after the response.
    kafka::ErrorCode end(bool commit, kafka::Version version = 5) {
        const kafka::EndTxnRequest request{.transactional_id = transactional_id_,
                                           .producer_id = id.value,
                                           .producer_epoch = epoch,
                                           .committed = commit};
        return with_retries([&] {
            const auto response = peer_.call<kafka::EndTxnResponse>(request, version);
            if (version >= 5 && response.error_code == kafka::ErrorCode::none)
                set_producer(response.producer_id, response.producer_epoch);
            return response.error_code;
        });
    }

    const std::string& transactional_id() const { return transactional_id_; }

    base::ProducerId id{-1};
    int16_t epoch = -1;
    int32_t sequence = 0;

  private:
    /// Repeats `attempt` while it returns a retriable error.
    template <class Attempt>
    static kafka::ErrorCode with_retries(Attempt attempt) {
        using kafka::ErrorCode;
        ErrorCode error = ErrorCode::none;
        for (int i = 0; i < 500; ++i) {
            error = attempt();
            const bool retriable = error == ErrorCode::coordinator_not_available ||
                                   error == ErrorCode::coordinator_load_in_progress ||
                                   error == ErrorCode::not_coordinator ||
                                   error == ErrorCode::concurrent_transactions;
            if (!retriable) break;
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        }
        return error;
    }
    void set_producer(int64_t with, int16_t in_epoch) {
        id = base::ProducerId{with};
        epoch = in_epoch;
        sequence = 0;
    }

    Peer& peer_;
    const std::string transactional_id_ = "tx";
};

}  // namespace tests
