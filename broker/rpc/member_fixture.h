#pragma once
#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/rpc/member_broker.h"
#include "common/io/fake_shards.h"
#include "common/kafka/messages/find_coordinator.h"

namespace broker::rpc {

/// Fakes a member's broker. Each test responds in place of the coordinator and the leaders.
class MemberFixture : public testing::Test {
  protected:
    struct PendingRequest {
        base::Bytes frame;
        KafkaClient::Done done;
        int32_t to = -1;  // -1: routed
    };

    std::shared_ptr<MemberBroker> broker() { return std::make_shared<Broker>(*this); }

    /// Creates or replaces a topic with one partition per leader, and returns its id.
    base::TopicId set_topic(const std::string& name, const std::vector<int32_t>& leaders) {
        auto topic = std::make_shared<metadata::Topic>();
        topic->id = topics_.contains(name) ? topics_[name]->id : base::TopicId{1, topics_.size()};
        topic->name = name;
        for (const int32_t leader : leaders) {
            auto partition = std::make_shared<metadata::Partition>();
            partition->leader = {leader};
            topic->partitions.push_back(partition);
        }
        topics_[name] = topic;
        return topic->id;
    }

    /// Responds to the oldest request of type `Request`, and returns it.
    template <class Request, class Response>
    Request respond(const Response& response) {
        for (auto at = requests_.begin(); at != requests_.end(); ++at) {
            const auto head =
                kafka::read_request(base::View(at->frame).subspan(kafka::frame_size_bytes));
            if (head->api->key != Request::api.key) continue;
            const auto version = head->header.api_version;
            auto request = kafka::decode<Request>(head->body, version);
            auto done = std::move(at->done);
            last_target_ = at->to;
            requests_.erase(at);
            const auto bytes = kafka::encode_response(0, response, version).bytes;
            done(base::Bytes(bytes.begin() + kafka::frame_size_bytes, bytes.end()));
            return *std::move(request);
        }
        ADD_FAILURE() << "no request " << Request::api.name;
        return {};
    }
    void find_coordinator() {
        respond<kafka::FindCoordinatorRequest>(kafka::FindCoordinatorResponse{});
    }

    io::FakeShards shards_;
    std::map<std::string, std::shared_ptr<const metadata::Topic>, std::less<>> topics_;
    bool broker_destroyed_ = false;  // the member has no request in flight
    int32_t last_target_ = -1;       // of the request that respond() took
    std::deque<PendingRequest> requests_;

  private:
    class Broker final : public MemberBroker {
      public:
        explicit Broker(MemberFixture& test) : test_(test) {}
        ~Broker() override { test_.broker_destroyed_ = true; }
        io::Shard& shard() override { return test_.shards_.at(0); }
        void send(base::Bytes request, KafkaClient::Done done, std::chrono::milliseconds) override {
            test_.requests_.push_back({std::move(request), std::move(done)});
        }
        void send_to(base::BrokerId to, base::Bytes request, KafkaClient::Done done,
                     std::chrono::milliseconds) override {
            test_.requests_.push_back({std::move(request), std::move(done), to.value});
        }
        std::shared_ptr<const metadata::Topic> topic(std::string_view name) const override {
            const auto found = test_.topics_.find(name);
            return found == test_.topics_.end() ? nullptr : found->second;
        }
        std::shared_ptr<const metadata::Topic> topic(const base::TopicId& id) const override {
            for (const auto& row : test_.topics_)
                if (row.second->id == id) return row.second;
            return nullptr;
        }

      private:
        MemberFixture& test_;
    };
};

}  // namespace broker::rpc
