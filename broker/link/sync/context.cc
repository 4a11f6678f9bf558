#include "broker/link/sync/context.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "broker/audit/event.h"
#include "broker/link/sync/auditing.h"
#include "broker/replicas/metadata_follower.h"

namespace broker::linking {

namespace {

constexpr std::chrono::milliseconds kHomeTimeout{10'000};

std::shared_ptr<const Principal> link_principal(const metadata::Link& link) {
    return std::make_shared<const Principal>(
        Principal{.name = std::string(audit::kLinkPrincipal) + link.name,
                  .authenticated = true,
                  .node = true});
}

}  // namespace

struct SyncContext::Application {
    std::vector<kafka::SyncLinkRequest> requests;
    Applied done;
    metadata::ImagePtr before;
    size_t sent = 0;
    int64_t index = 0;  // of the metadata log, after the last response
    base::Result<Rejections> result = Rejections();
};

SyncContext::SyncContext(Services& services, Local& local, Peers& peers,
                         std::shared_ptr<const metadata::Link> link, config::LinkSettings settings,
                         kafka_client::Settings source)
    : services_(services),
      local_(local),
      peers_(peers),
      link_(std::move(link)),
      principal_(link_principal(*link_)),
      settings_(std::move(settings)),
      report_(link_->name, local.shard),
      source_(peers.connect_source(local.shard, std::move(source))),
      home_(peers.connect_home(principal_, kHomeTimeout)) {}

SyncContext::~SyncContext() {
    for (const auto& work : in_flight_) audit_changes(*work, false);
}

const metadata::Link& SyncContext::link() {
    if (auto current = image().link(link_->name); current && current->id == link_->id)
        link_ = std::move(current);
    return *link_;
}

SendCall SyncContext::to_home() {
    return [this](base::BrokerId to, kafka_client::Call call) {
        call.done = guarded(std::move(call.done));
        home_(to, std::move(call));
    };
}

CallPtr SyncContext::node_call() const {
    return std::make_shared<Call>(Call{.services = services_,
                                       .local = local_,
                                       .client_id = Peers::client_id,
                                       .client_host = Peers::client_host,
                                       .listener = HttpSettings::kListener,
                                       .principal = principal_});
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
    const auto work = std::make_shared<Application>(
        Application{std::move(requests), std::move(done), local_.image});
    in_flight_.push_back(work);
    apply_next(work);
}

void SyncContext::audit_changes(const Application& work, bool is_confirmed) {
    const CallPtr call = node_call();
    for (const auto& request : std::span(work.requests).first(work.sent)) {
        audit_applied_changes(*call, *work.before, link(), request);
        if (!is_confirmed) audit_unconfirmed_changes(*call, link(), request);
    }
}

void SyncContext::apply_next(const std::shared_ptr<Application>& work) {
    if (work->sent == work->requests.size() || !work->result.ok()) {
        auto finish = guarded([this, work] {
            if (work->result.ok() && image().position().index < work->index)
                work->result =
                    base::unavailable("this broker's metadata is behind the controller's");
            std::erase(in_flight_, work);
            audit_changes(*work, work->result.ok());
            work->done(std::move(work->result));
        });
        if (work->index <= image().position().index) return shard().post(std::move(finish));
        return services_.metadata.when_at(work->index, shard(), std::move(finish), kHomeTimeout);
    }
    peers_.sync_link(
        work->requests[work->sent++], kHomeTimeout, shard(),
        guarded([this, work](Peers::Synced outcome) {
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
