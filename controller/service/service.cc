#include "controller/service/service.h"

#include "controller/service/access_events.h"
#include "controller/service/any_request.h"
#include "controller/service/core.h"
#include "controller/service/decide.h"

namespace controller {

namespace {

/// `done` runs on `on` once what was decided is in effect here, or won't be.
void decide_and_answer(Service::Core& core, AnyRequest& request, const Requester& client,
                       kafka::Version version, io::Shard& on, Service::Done done) {
    auto answer = [&on, done = std::move(done)](const kafka::Error& error, int64_t index) mutable {
        on.run([done = std::move(done), error, index]() mutable { done(error, index); });
    };
    if (!core.active()) return answer(core.not_active(), 0);
    Verdict verdict = request.decide(core, client, version);
    if (verdict.cause.empty()) verdict.cause = requested_by(client);
    auto settled = [&core, moving = verdict.moving, answer = std::move(answer)](
                       const kafka::Error& error, int64_t index) mutable {
        if (moving && error.code == kafka::ErrorCode::none) core.moved(*moving);
        answer(error, index);
    };
    if (verdict.change)
        return core.take_change(*verdict.change, std::move(verdict.records), std::move(settled),
                                std::move(verdict.cause));
    if (verdict.records.empty() && verdict.is_independent)
        return core.take_independent(std::move(settled), verdict.unconfirmed);
    if (verdict.records.empty() && verdict.unconfirmed)
        return core.take_unconfirmed(std::move(settled));
    core.take(std::move(verdict.records), std::move(settled), std::move(verdict.cause));
}

}  // namespace

Service::Service(io::Shards& shards, io::Shard& home, quorum::LogStore::Opened opened,
                 Options options)
    : core_(std::make_shared<Core>(shards, home, std::move(opened), std::move(options))) {}

Service::~Service() = default;

void Service::start() {
    core_->home().run([core = core_] { core->start(); });
}

void Service::stop(base::Function<void()> done) {
    core_->home().run([core = core_, done = std::move(done)]() mutable {
        core->stop();
        done();
    });
}

void Service::subscribe(io::Shard& shard, Subscriber subscriber) {
    core_->home().run([core = core_, &shard, subscriber = std::move(subscriber)]() mutable {
        core->subscribe(shard, std::move(subscriber));
    });
}

void Service::submit(std::shared_ptr<AnyRequest> request, io::Shard& on, Done done,
                     Requester client, kafka::Version version) {
    core_->home().run([core = core_, request = std::move(request), &on, done = std::move(done),
                       client = std::move(client), version]() mutable {
        decide_and_answer(*core, *request, client, version, on, std::move(done));
    });
}

void Service::call(Encoded in, base::Function<void(kafka::Outcome<Answered<std::string>>)> reply) {
    core_->home().run([core = core_, in = std::move(in), reply = std::move(reply)]() mutable {
        const auto request = read_request(in.key, in.version, in.body);
        if (!request) return reply(request.error());
        auto done = [request = *request, version = in.version, reply = std::move(reply)](
                        const kafka::Error& error, int64_t index) mutable {
            if (error.code != kafka::ErrorCode::none) return reply(error);
            reply(Answered<std::string>{request->encoded_response(version), index});
        };
        decide_and_answer(*core, **request, in.requester, in.version, core->home(),
                          std::move(done));
    });
}

void Service::receive(raft::Message message) {
    core_->heard(message.from);
    core_->quorum().receive(std::move(message));
}

void Service::process_gone(const raft::Member& member) {
    core_->quorum().gone(member);
    core_->process_gone(base::BrokerId{member.id});
}

base::Status Service::apply(const Application& application) { return core_->apply(application); }

base::Status Service::transfer_to(base::BrokerId id) {
    for (const auto& [member, address] : configuration().voters) {
        if (member.id != id.value) continue;
        if (member == self() && standing().leader == self()) return base::ok();
        const auto refusal = core_->quorum().transfer(member);
        if (!refusal) return base::ok();
        switch (*refusal) {
            case raft::Refusal::not_leader:
                return base::precondition("not the active controller");
            case raft::Refusal::transferring:
                return base::unavailable("a leadership transfer is already in progress");
            default:
                return base::precondition("controller " + std::to_string(id.value) +
                                          " lags too far behind to lead");
        }
    }
    return base::not_found("no voter has the id " + std::to_string(id.value));
}

const quorum::Standing& Service::standing() const { return core_->quorum().standing(); }
const raft::Configuration& Service::configuration() const {
    return core_->quorum().raft().configuration();
}
const raft::Raft& Service::raft() const { return core_->quorum().raft(); }
std::optional<base::InstantMs> Service::lagging_write() const {
    return core_->quorum().lagging_write();
}
const metadata::ImagePtr& Service::image() const { return core_->quorum().image(); }
std::optional<kafka::BalanceStatus> Service::balance() const {
    if (!core_->active()) return std::nullopt;
    return core_->balancing().status(false);
}
const kafka::Error& Service::failure() const { return core_->failure(); }
const raft::Member& Service::self() const { return core_->self(); }
const base::Uuid& Service::raft_cluster() const { return core_->raft_cluster(); }

}  // namespace controller
