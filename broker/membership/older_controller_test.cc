// Requests from a broker to a controller that runs an older version of Moldau.
#include <gtest/gtest.h>

#include <future>

#include "broker/membership/controller_link.h"
#include "common/base/bytes.h"
#include "common/io/run_on.h"
#include "controller/rpc/fixture.h"
#include "controller/service/testing.h"
#include "storage/store/memory_store.h"

namespace broker {
namespace {

using controller::rpc::CallResult;
using kafka::ErrorCode;
using std::chrono::milliseconds;

constexpr milliseconds kNeverExpires{600'000};
constexpr auto kNewest = kafka::BrokerHeartbeatRequest::api.versions.to;

/// Two voters, of which the other one leads. Calls to it wait until the test responds.
class OlderController : public testing::Test {
  protected:
    OlderController() {
        controller_.keep();
        auto opened = quorum::LogStore::open(store_, controller::test_log_options("a-cluster"));
        CHECK(opened.ok()) << opened.status();
        raft::Configuration configuration;
        configuration.voters = {{opened->log->self(), controller::kTestAddress},
                                {other_, controller_.address()}};
        opened->stored = opened->log->found("a-cluster", configuration).value();
        controller::Service::Options options;
        options.election_ticks = 1 << 20;
        options.send = [](const raft::Message&) {};
        options.on_standing = [this](const quorum::Standing& now) {
            if (link_) link_->standing_changed(now);
        };
        service_ = std::make_unique<controller::Service>(*shards_, home(), *std::move(opened),
                                                         std::move(options));
        client_ = std::make_unique<controller::rpc::Client>(home());
        io::run_on(home(), [this] {
            link_ = std::make_unique<ControllerLink>(home(), *service_, client_.get(), "a-cluster",
                                                     base::BrokerId{0});
        });
        service_->start();
        lead(1);
    }
    ~OlderController() override {
        io::run_on(home(), [this] { link_->stop(); });
        client_->stop();
        io::wait_for([this](auto done) { service_->stop(std::move(done)); });
        shards_->stop();
    }

    io::Shard& home() { return shards_->at(0); }
    void lead(raft::Term term) {
        io::run_on(home(), [&] {
            service_->receive(
                {service_->raft_cluster(), other_, service_->self(), term, raft::Heartbeat{}});
        });
    }
    template <class Request>
    auto send(Request request, std::optional<kafka::Version> version = std::nullopt,
              controller::Requester client = {}) {
        using Response = typename controller::ResponseTo<Request>::type;
        using Outcome = kafka::Outcome<controller::Service::Answered<Response>>;
        auto outcome_promise = std::make_shared<std::promise<Outcome>>();
        link_->ask(
            std::move(request), kNeverExpires, home(),
            [outcome_promise](Outcome out) { outcome_promise->set_value(out); }, version,
            std::move(client));
        return outcome_promise->get_future();
    }
    /// Expects the next call to use this version, and responds with `result`.
    void expect_call(kafka::Version version, const CallResult& result) {
        auto* kept = controller_.take_kept(1).at(0);
        EXPECT_EQ(kept->call.api_version, version);
        controller_.answer(kept, result);
    }
    static CallResult unsupported() {
        return {.error_code = static_cast<int16_t>(ErrorCode::unsupported_version),
                .error_message = "no request of this kind and version is decided by a controller"};
    }
    static CallResult heartbeat_result(kafka::Version version) {
        kafka::BrokerHeartbeatResponse response;
        response.is_caught_up = true;
        return {.body = std::string(base::as_text(kafka::encode(response, version).bytes))};
    }

    const raft::Member other_{1, {7, 7}};
    controller::rpc::TestEndpoint controller_;
    storage::MemoryStore store_;
    std::unique_ptr<io::Shards> shards_ = io::Shards::start(1, 1);
    std::unique_ptr<controller::Service> service_;
    std::unique_ptr<controller::rpc::Client> client_;
    std::unique_ptr<ControllerLink> link_;
};

TEST_F(OlderController, GetsTheNewestVersionThatItSupports) {
    auto first = send(kafka::BrokerHeartbeatRequest{});
    for (kafka::Version version = kNewest; version > 0; --version)
        expect_call(version, unsupported());
    expect_call(0, heartbeat_result(0));
    const auto outcome = first.get();
    ASSERT_TRUE(outcome.ok()) << outcome.error().message;
    EXPECT_TRUE(outcome->response.is_caught_up);

    auto second = send(kafka::BrokerHeartbeatRequest{});
    expect_call(0, heartbeat_result(0));
    EXPECT_TRUE(second.get().ok());

    lead(2);  // as after an upgrade
    auto third = send(kafka::BrokerHeartbeatRequest{});
    expect_call(kNewest, heartbeat_result(kNewest));
    EXPECT_TRUE(third.get().ok());
}

TEST_F(OlderController, AnUnreadableResponseIsNotRetried) {
    auto pending = send(kafka::BrokerHeartbeatRequest{});
    expect_call(kNewest, {.body = "?"});
    const auto outcome = pending.get();
    ASSERT_FALSE(outcome.ok());
    EXPECT_EQ(outcome.error().code, ErrorCode::unknown_server_error);
    EXPECT_NE(outcome.error().message.find("truncated"), std::string::npos)
        << outcome.error().message;
}

TEST_F(OlderController, ReceivesTheRequester) {
    const controller::Requester ann{
        .principal = "User:ann", .client_id = "app", .host = "10.0.0.1"};
    auto pending = send(kafka::UpdateFeaturesRequest{}, kafka::Version{1}, ann);
    auto* kept = controller_.take_kept(1).at(0);
    EXPECT_EQ(kept->call.requester, ann);
    const auto body = kafka::encode(kafka::UpdateFeaturesResponse{}, 1);
    controller_.answer(kept, CallResult{.body = std::string(base::as_text(body.bytes))});
    EXPECT_TRUE(pending.get().ok());
}

TEST_F(OlderController, GetsNoRequestThatItWouldMisread) {
    kafka::UpdateFeaturesRequest request;
    request.validate_only = true;  // which version 0 can't express
    auto pending = send(request, kafka::Version{1});
    expect_call(1, unsupported());
    const auto outcome = pending.get();
    ASSERT_FALSE(outcome.ok());
    EXPECT_EQ(outcome.error().code, ErrorCode::unsupported_version);
    EXPECT_NE(outcome.error().message.find("node 1, the active controller, runs an older version"),
              std::string::npos)
        << outcome.error().message;

    request.validate_only = false;
    auto again = send(request, kafka::Version{1});
    const auto body = kafka::encode(kafka::UpdateFeaturesResponse{}, 0);
    expect_call(0, {.body = std::string(base::as_text(body.bytes))});
    EXPECT_TRUE(again.get().ok());
}

}  // namespace
}  // namespace broker
