#include "broker/link/sync/context.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "broker/audit/event.h"
#include "broker/membership/controller_link.h"
#include "broker/replicas/metadata_follower.h"
#include "kafka/header.h"

namespace broker::linking {

namespace {

constexpr std::chrono::milliseconds kHomeTimeout{10'000};
constexpr char kSyncClientId[] = "moldau-link";
constexpr char kSyncHost[] = "127.0.0.1";

std::shared_ptr<const Principal> link_principal(const metadata::Link& link) {
    return std::make_shared<const Principal>(
        Principal{.name = std::string(audit::kLinkPrincipal) + link.name,
                  .authenticated = true,
                  .node = true});
}

base::Status decode_home_response(kafka_client::Call& call, kafka::Version version,
                                  base::Bytes& frame) {
    base::View body = frame;
    RETURN_IF_ERROR(kafka::read_response_header(body, *call.api, version).status());
    return call.decode({.bytes = base::MutableView(frame).last(body.size()), .version = version})
        .status();
}

}  // namespace

struct SyncContext::Application {
    std::vector<kafka::SyncLinkRequest> requests;
    Applied done;
    size_t sent = 0;
    int64_t index = 0;  // of the metadata log, after the last response
    base::Result<Rejections> result = Rejections();
};

SyncContext::SyncContext(Services& services, Local& local, KafkaClient& home,
                         std::shared_ptr<const metadata::Link> link, config::LinkSettings settings,
                         kafka_client::Settings source)
    : services_(services),
      local_(local),
      home_(home),
      link_(std::move(link)),
      principal_(link_principal(*link_)),
      settings_(std::move(settings)),
      report_(link_->name, local.shard),
      source_(local.shard, std::move(source)) {}

const metadata::Link& SyncContext::link() {
    if (auto current = image().link(link_->name); current && current->id == link_->id)
        link_ = std::move(current);
    return *link_;
}

SendCall SyncContext::to_source() {
    return
        [this](base::BrokerId to, kafka_client::Call call) { source_.send(to, std::move(call)); };
}

SendCall SyncContext::to_home() {
    return [this](base::BrokerId to, kafka_client::Call call) { send_home(to, std::move(call)); };
}

CallPtr SyncContext::node_call() const {
    return std::make_shared<Call>(Call{.services = services_,
                                       .local = local_,
                                       .client_id = kSyncClientId,
                                       .client_host = kSyncHost,
                                       .listener = HttpSettings::kListener,
                                       .principal = principal_});
}

void SyncContext::send_home(base::BrokerId to, kafka_client::Call call) {
    const kafka::Api& api = *call.api;
    const kafka::Version version = std::min(api.versions.to, call.options.versions.to);
    auto frame = call.encode(version, kafka::detail::request_headroom(api, version, kSyncClientId));
    kafka::detail::fill_request_head(frame, api, version, 0, kSyncClientId);
    if (to == kafka_client::any_broker) to = services_.settings.id;
    auto& idle = idle_[to];
    if (idle.empty()) idle.push_back(KafkaClient::connect(to));
    auto connection = std::move(idle.back());
    idle.pop_back();
    auto done = [this, to, version, connection,
                 call = std::move(call)](base::Result<base::Bytes> response) mutable {
        if (!response.ok()) return call.done(response.status());
        idle_[to].push_back(std::move(connection));
        call.done(decode_home_response(call, version, *response));
    };
    home_.send({principal_, std::string(kSyncHost) + ":0"}, std::move(frame.bytes),
               guarded(std::move(done)), kHomeTimeout, std::move(connection));
}

void SyncContext::apply(std::vector<kafka::SyncLinkRequest> requests, Applied done) {
    const metadata::Link& current = link();
    const metadata::Broker* const self = image().broker(services_.settings.id);
    for (auto& request : requests) {
        request.broker_id = services_.settings.id.value;
        request.broker_epoch = self == nullptr ? -1 : self->epoch;
        request.name = current.name;
        request.link_id = current.id;
        request.link_epoch = current.epoch;
    }
    apply_next(std::make_shared<Application>(Application{std::move(requests), std::move(done)}));
}

void SyncContext::apply_next(const std::shared_ptr<Application>& work) {
    if (work->sent == work->requests.size() || !work->result.ok()) {
        auto finish = guarded([this, work] {
            if (work->result.ok() && image().position().index < work->index)
                work->result =
                    base::unavailable("this broker's metadata is behind the controller's");
            work->done(std::move(work->result));
        });
        if (work->index <= image().position().index) return shard().post(std::move(finish));
        return services_.metadata.when_at(work->index, shard(), std::move(finish), kHomeTimeout);
    }
    using Outcome = kafka::Outcome<controller::Service::Answered<kafka::SyncLinkResponse>>;
    services_.controller.ask(
        std::move(work->requests[work->sent++]), kHomeTimeout, shard(),
        guarded([this, work](Outcome outcome) {
            const kafka::Error error =
                outcome.ok() ? kafka::Error{outcome->response.error_code,
                                            outcome->response.error_message.value_or("")}
                             : outcome.error();
            if (outcome.ok()) work->index = outcome->index;
            if (error.code == kafka::ErrorCode::none)
                std::ranges::move(outcome->response.rejections, std::back_inserter(*work->result));
            else
                work->result = base::unavailable("the controller has not applied the changes: " +
                                                 error_text(error.code, error.message));
            apply_next(work);
        }));
}

std::string error_text(kafka::ErrorCode code, const std::optional<std::string>& message) {
    std::string text(kafka::name(code));
    if (message && !message->empty()) text += " (" + *message + ")";
    return text;
}

}  // namespace broker::linking
