#include "broker/requests/share_state_links.h"

#include <chrono>
#include <limits>
#include <string>
#include <utility>

#include "broker/membership/controller_link.h"
#include "broker/requests/internal_topics.h"
#include "broker/requests/resolve.h"
#include "broker/requests/share_state_caller.h"
#include "broker/settings.h"
#include "common/metadata/features.h"

namespace broker {

namespace {

share::state::Reply error_only(share::StateClient::Done done) {
    return [done = std::move(done)](share::state::Response response) mutable {
        done(std::move(response.error));
    };
}

template <class Value>
share::state::Reply state_or_error(base::Function<void(kafka::Outcome<Value>)> done) {
    return [done = std::move(done)](share::state::Response response) mutable {
        if (response.error.code != kafka::ErrorCode::none) return done(std::move(response.error));
        done(static_cast<Value&&>(response.state));
    };
}

}  // namespace

/// One shard's view of the cluster, and its calls.
class ShareStateLinks::ShardLink final : public ShareStateCaller::Cluster {
  public:
    ShardLink(ShareStateLinks& links, Local& local)
        : links_(links),
          local_(local),
          timeout_(links.settings_.share_coordinator.write_timeout_ms),
          caller_(local.shard, *this, timeout_.count()) {}

    ShareStateCaller& caller() { return caller_; }
    void stop() {
        local_.shard.post([this] { caller_.stop(); });
    }

    base::BrokerId coordinator_of(const share::Key& key) const override {
        const auto& image = *local_.newest;
        const auto topic = image.topic(metadata::share_state_topic);
        if (!topic) return {-1};
        return topic->partition(coordinating_partition(image, topic->name, to_string(key)))->leader;
    }

    bool exists(const base::TopicPartition& id) const override {
        return local_.newest->partition(id) != nullptr;
    }

    bool can_be_undeleted(const base::TopicId& id) const {
        return local_.newest->deleted_topic(id) != nullptr;
    }

    std::string ensure_topic() override {
        if (local_.newest->topic(metadata::share_state_topic))
            return "its partition of __share_group_state has no leader";
        if (!metadata::share_groups_served(*local_.newest))
            return "share groups are disabled by the feature share.version";
        if (local_.shard.now() >= create_at_) create_topic();
        return "__share_group_state is not created yet" + creation_error_;
    }

    void send(base::BrokerId broker, const std::vector<const share::state::Request*>& requests,
              ShareStateCaller::OnResults on_results,
              base::Function<void(const std::string&)> on_failure) override {
        if (broker == links_.settings_.id) return send_here(requests, std::move(on_results));
        rpc::call_share_coordinator(
            links_.forwarder_, local_.shard, broker, requests, timeout_, std::move(on_results),
            [on_failure = std::move(on_failure)](const base::Status& status) mutable {
                if (!status.ok()) on_failure(base::message(status));
            });
    }

  private:
    static constexpr base::InstantMs creation_retry_ms = 500;

    void send_here(const std::vector<const share::state::Request*>& requests,
                   ShareStateCaller::OnResults on_results) {
        const auto callback = std::make_shared<ShareStateCaller::OnResults>(std::move(on_results));
        for (size_t i = 0; i < requests.size(); ++i)
            links_.coordinators_.submit(local_.shard, *requests[i],
                                        [callback, i](share::state::Response response) {
                                            (*callback)({{i, std::move(response)}});
                                        });
    }

    void create_topic() {
        const auto& image = *local_.newest;
        const config::ConfigView configs(image, links_.settings_.id,
                                         links_.settings_.static_configs);
        kafka::CreateTopicsRequest request;
        request.topics = {
            internal_topic(metadata::topic_policy(metadata::share_state_topic), image, configs)};
        request.timeout_ms = static_cast<int32_t>(timeout_.count());
        create_at_ = std::numeric_limits<base::InstantMs>::max();
        links_.controller_.ask(std::move(request), timeout_, local_.shard,
                               [this](const auto& outcome) {
                                   create_at_ = local_.shard.now() + creation_retry_ms;
                                   on_created(outcome ? outcome->response.topics.at(0).error_message
                                                      : outcome.error().message);
                               });
    }

    void on_created(const std::optional<std::string>& error) {
        creation_error_ = error && !error->empty() ? ": " + *error : "";
    }

    ShareStateLinks& links_;
    Local& local_;
    const std::chrono::milliseconds timeout_;
    ShareStateCaller caller_;
    base::InstantMs create_at_ = 0;  // the earliest time of the next attempt
    std::string creation_error_;
};

ShareStateLinks::ShareStateLinks(const Settings& settings, io::Shards& shards,
                                 const std::vector<std::unique_ptr<Local>>& locals,
                                 ControllerLink& controller, rpc::Forwarder& forwarder)
    : settings_(settings),
      controller_(controller),
      forwarder_(forwarder),
      coordinators_(shards, settings.share_coordinator, *this) {
    for (const auto& local : locals)
        shard_links_.push_back(std::make_unique<ShardLink>(*this, *local));
}

ShareStateLinks::~ShareStateLinks() = default;

void ShareStateLinks::stop() {
    for (const auto& link : shard_links_) link->stop();
}

bool ShareStateLinks::exists(const io::Shard& here, const base::TopicPartition& id) const {
    return shard_links_[here.index()]->exists(id);
}

bool ShareStateLinks::can_be_undeleted(const io::Shard& here, const base::TopicId& id) const {
    return shard_links_[here.index()]->can_be_undeleted(id);
}

void ShareStateLinks::submit(io::Shard& from, share::state::Request request,
                             share::state::Reply reply) {
    shard_links_[from.index()]->caller().submit(std::move(request), std::move(reply));
}

void ShareStateLinks::initialize(io::Shard& from, share::InitializeRequest request, Done done) {
    submit(from, std::move(request), error_only(std::move(done)));
}

void ShareStateLinks::read(io::Shard& from, share::ReadRequest request,
                           base::Function<void(kafka::Outcome<share::State>)> done) {
    submit(from, std::move(request), state_or_error(std::move(done)));
}

void ShareStateLinks::write(io::Shard& from, share::WriteRequest request, Done done) {
    submit(from, std::move(request), error_only(std::move(done)));
}

void ShareStateLinks::remove(io::Shard& from, share::DeleteRequest request, Done done) {
    submit(from, std::move(request), error_only(std::move(done)));
}

void ShareStateLinks::summarize(io::Shard& from, share::SummaryRequest request,
                                base::Function<void(kafka::Outcome<share::StateSummary>)> done) {
    submit(from, std::move(request), state_or_error(std::move(done)));
}

}  // namespace broker
