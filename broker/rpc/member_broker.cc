#include "broker/rpc/member_broker.h"

#include <map>

#include "absl/random/random.h"
#include "broker/requests/rights.h"
#include "broker/rpc/kafka_call.h"
#include "common/kafka/grpc_member.h"
#include "controller/decisions/names.h"

namespace broker::rpc {

namespace {

class LocalMemberBroker final : public MemberBroker {
  public:
    LocalMemberBroker(Host& host, const Client& client, std::shared_ptr<const Pass> pass)
        : pass_(std::move(pass)), host_(host), client_info_(client_info_of(client)) {}

    io::Shard& shard() override { return host_.local.shard; }
    void send(base::Bytes request, KafkaClient::Done done,
              std::chrono::milliseconds timeout) override {
        host_.kafka.send(client_info_, std::move(request), std::move(done), timeout);
    }
    void send_to(base::BrokerId broker, base::Bytes request, KafkaClient::Done done,
                 std::chrono::milliseconds timeout) override {
        auto& connection = connections_[broker];
        if (connection == nullptr) connection = KafkaClient::connect(broker);
        host_.kafka.send(client_info_, std::move(request), std::move(done), timeout, connection);
    }
    std::shared_ptr<const metadata::Topic> topic(std::string_view name) const override {
        return host_.local.image->topic(name);
    }
    std::shared_ptr<const metadata::Topic> topic(const base::TopicId& id) const override {
        return host_.local.image->topic(id);
    }

  private:
    const std::shared_ptr<const Pass> pass_;  // declared first, so destroyed last
    Host& host_;
    const KafkaClient::Caller client_info_;
    std::map<base::BrokerId, std::shared_ptr<KafkaClient::Connection>> connections_;
};

}  // namespace

std::shared_ptr<MemberBroker> member_broker(Host& host, const Client& client,
                                            std::shared_ptr<const Pass> pass) {
    return std::make_shared<LocalMemberBroker>(host, client, std::move(pass));
}

std::string new_member_id() {
    absl::BitGen random;
    return std::string(kafka::grpc_member_prefix) +
           base::Uuid::from_random(random(), random()).to_string();
}

base::Status check_subscription(std::string_view group, const std::vector<std::string>& topics) {
    if (topics.empty()) return base::invalid("topics are required");
    RETURN_IF_ERROR(check_topic_count(topics.size()));
    // The other members parse these names too, and some clients fail on an invalid one.
    for (const auto& topic : topics)
        if (const auto reason = controller::refused_name(topic)) return base::invalid(*reason);
    return check_string_length(group);
}

std::optional<kafka::Error> check_topics_visible(const Call& call,
                                                 const std::vector<std::string>& topics) {
    constexpr auto describe_topic = kafka::right(
        kafka::ApiKey::metadata, rights::Operation::describe, rights::ResourceType::topic);
    for (const auto& topic : topics)
        if (auto error = authorization_error(call, describe_topic, topic)) return error;
    return std::nullopt;
}

}  // namespace broker::rpc
