#pragma once
#include <gmock/gmock.h>

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/io/caller_shard.h"
#include "common/kafka/messages/list_groups.h"
#include "common/kafka_client/cluster.h"
#include "common/kafka_client/fake_broker.h"

namespace kafka_client {

MATCHER_P2(FailsWith, code, text, "") {
    *result_listener << arg;
    return arg.code() == code && base::message(arg).find(text) != std::string::npos;
}

/// Runs a Cluster on the test's thread, against fake brokers with the ids 0, 1, ….
class ClientTest : public testing::Test {
  protected:
    using Groups = kafka::ListGroupsResponse;
    using Metadata = kafka::MetadataResponse;
    using Code = absl::StatusCode;

    ~ClientTest() override {
        cluster_.reset();
        shard_.reset();
        brokers_.clear();
    }

    /// Adds a broker, before the first call. It responds to Metadata with `metadata_`, unless
    /// `handles_metadata`.
    FakeBroker& add_broker(FakeBroker::Handler handler, FakeBroker::Options options = {},
                           bool handles_metadata = false) {
        using enum kafka::ApiKey;
        auto& broker = *brokers_.emplace_back(std::make_unique<FakeBroker>(
            std::vector{api_versions, metadata, list_groups, fetch, list_offsets, sasl_handshake,
                        sasl_authenticate},
            [this, handles_metadata, handler = std::move(handler)](const kafka::Request& request) {
                if (handles_metadata || request.api->key != metadata) return handler(request);
                return FakeBroker::respond(request, metadata_);
            },
            std::move(options)));
        const auto id = static_cast<int32_t>(metadata_.brokers.size());
        metadata_.brokers.push_back({id, "127.0.0.1", broker.endpoint().port});
        if (settings_.bootstrap.empty()) settings_.bootstrap = {broker.endpoint()};
        return broker;
    }

    static kafka::Encoded no_groups(const kafka::Request& request) {
        return FakeBroker::respond(request, Groups{});
    }
    template <class Request>
    static Request body_of(const kafka::Request& request) {
        return kafka::decode<Request>(request.body, request.header.api_version).value();
    }

    /// Created with `settings_` on first use, which must be on the shard.
    Cluster& cluster() {
        if (!cluster_) cluster_ = std::make_unique<Cluster>(*shard_, settings_);
        return *cluster_;
    }

    void wait_until(const base::Function<bool() const>& is_done) {
        CHECK(shard_->wait(is_done, std::chrono::seconds(60)));
    }
    void run_for(int milliseconds) {
        shard_->wait([] { return false; }, std::chrono::milliseconds(milliseconds));
    }
    /// Gives `start` a callback, and returns that callback's argument.
    template <class T, class Start>
    T await(Start start) {
        std::optional<T> result;
        shard_->execute([&] {
            start([&](T value) { result.emplace(std::move(value)); });
            EXPECT_FALSE(result.has_value()) << "called back inside the call";
        });
        wait_until([&] { return result.has_value(); });
        return *std::move(result);
    }

    base::Result<Metadata> refresh() {
        return await<base::Result<Metadata>>(
            [&](auto done) { cluster().metadata(std::nullopt, done); });
    }
    base::Result<Reply<Groups>> list_groups(base::BrokerId to = any_broker,
                                            CallOptions options = {}) {
        return await<base::Result<Reply<Groups>>>([&](auto done) {
            cluster().call<Groups>(to, kafka::ListGroupsRequest{}, done, options);
        });
    }

    Settings settings_{.reconnect_backoff = {.initial_ms = 1, .max_ms = 1}};
    Metadata metadata_{.cluster_id = "first"};
    std::vector<std::unique_ptr<FakeBroker>> brokers_;
    std::unique_ptr<io::CallerShard> shard_ = io::CallerShard::create().value();
    std::unique_ptr<Cluster> cluster_;
};

}  // namespace kafka_client
