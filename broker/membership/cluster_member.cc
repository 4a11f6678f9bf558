#include "broker/membership/cluster_member.h"

#include <algorithm>
#include <optional>
#include <thread>

#include "broker/membership/call_outcome.h"
#include "broker/membership/formation.h"
#include "broker/membership/initial_users.h"
#include "broker/membership/peer_query.h"
#include "common/io/run_on.h"
#include "common/io/transport/handshakes.h"
#include "controller/quorum/known_topics.h"
#include "spdlog/spdlog.h"

namespace broker {

namespace {

using controller::rpc::CallResult;
using controller::rpc::JoinReply;
using controller::rpc::JoinRequest;
using controller::rpc::TransferRequest;
using std::chrono::milliseconds;

constexpr milliseconds kApplyEvery{250};
constexpr milliseconds kApplyPatience{1000};
constexpr int kRoundsWithoutLeader = 12;  // longer than an election takes
constexpr milliseconds kHandOverPatience{500};
constexpr milliseconds kHandOverPause{2};
/// Before a peer says anything: by then it is no process that has just ended.
constexpr int kClosingsToTell = 5;

}  // namespace

base::Result<std::unique_ptr<ClusterMember>> ClusterMember::start(
    const Settings& settings, storage::Store& store, const std::string& cluster_id, Events events,
    const std::function<bool()>& stopping, std::vector<grpc::Service*> services,
    std::shared_ptr<const transport::Security> security) {
    std::unique_ptr<ClusterMember> out(
        new ClusterMember(settings, std::move(events), std::move(services), std::move(security)));
    RETURN_IF_ERROR(out->open(store, cluster_id, stopping));
    RETURN_IF_ERROR(out->connect());
    out->service_->start();
    if (out->peers_) out->home().post([member = out.get()] { member->look_after_membership(); });
    return out;
}

ClusterMember::~ClusterMember() { stop(); }

base::Status ClusterMember::open(storage::Store& store, const std::string& cluster_id,
                                 const std::function<bool()>& stopping) {
    // Their own pool too: what the quorum writes must not wait for the partitions' syncs.
    shards_ = io::Shards::start(1, 2);
    ASSIGN_OR_RETURN(auto opened, open_metadata_log(store, settings_, cluster_id));
    recovery_ = std::make_unique<RecoveryGuard>(settings_, store);
    RETURN_IF_ERROR(recovery_->check_at_start(opened, home(), {.security = security_}, stopping));
    controller::Service::Options options;
    ASSIGN_OR_RETURN(options.initial_users, read_initial_users(settings_, is_blank(opened)));
    if (is_blank(opened)) {
        RETURN_IF_ERROR(form(opened, settings_, home(), stopping, security_));
        foreign_calls_.set_blank_at(home().now());
    }
    cluster_id_ = opened.log->cluster_id();
    ASSIGN_OR_RETURN(topics_at_open_, quorum::known_topics(opened));
    index_at_open_ = opened.stored.last;

    options.id = settings_.id;
    options.authorizer = settings_.authorizer;
    options.static_configs = settings_.static_configs;
    for (const auto& voter : settings_.cluster.voters) options.founders.insert(voter.id.value);
    options.session_ms = settings_.cluster.session.count();
    options.slow_ms = settings_.cluster.slow_threshold.count();
    options.send = [this](raft::Message m) {
        if (peers_) peers_->send(std::move(m));
    };
    options.is_controller = [this](const raft::Member& member) {
        return peers_ ? peers_->is_controller(member) : std::nullopt;
    };
    options.features_of = [this](const raft::Member& member) {
        return peers_ ? peers_->features_of(member) : std::nullopt;
    };
    options.is_gone = [this](base::BrokerId id) { return gone(id); };
    options.on_configuration = [this](const raft::Configuration&) {
        update_roster();
        look_after_membership();
    };
    options.on_standing = [this](const quorum::Standing& s) { standing_changed(s); };
    options.on_failover = [this](const controller::Failover& f) { events_.on_failover(f); };
    options.on_failure = [this](const base::Status& why) { events_.on_failure(why); };
    service_ = std::make_unique<controller::Service>(*shards_, home(), std::move(opened),
                                                     std::move(options));
    found_ = service_->configuration();
    return base::ok();
}

base::Status ClusterMember::connect() {
    if (settings_.cluster.listen.empty()) return base::ok();
    client_ = std::make_unique<controller::rpc::Client>(
        home(), controller::rpc::ClientOptions{.security = security_});
    quorum::PeerOptions options;
    options.cluster = service_->raft_cluster();
    options.self = service_->self();
    options.address = settings_.cluster.address;
    options.controller = settings_.cluster.controller;
    options.security = security_;
    quorum::PeerEvents events;
    events.on_message = [this](raft::Message m) { service_->receive(std::move(m)); };
    events.on_connected = [this](const raft::Member& member) {
        gone_.erase(member);
        rejections_.erase(member);
        closings_.erase(member);
        if (events_.on_found) events_.on_found({member.id});
    };
    events.on_unreachable = [this](const raft::Member& member, quorum::Trouble trouble,
                                   const base::Status& why) { unreachable(member, trouble, why); };
    events.on_unsupported = [](const raft::Member& member, const std::string& what) {
        spdlog::warn("peer {} sent {}: upgrade this node to the version of Moldau that runs there",
                     member.id, what);
    };
    events.on_foreign = [this](const raft::Member& member, const base::Uuid& cluster) {
        foreign_calls_.record(member.id, cluster.to_string(), home().now());
    };
    peers_ = std::make_unique<quorum::Peers>(home(), std::move(options), std::move(events));
    controller::rpc::Handlers handlers;
    handlers.call = [this](controller::rpc::Call call, auto done) {
        answer(std::move(call), std::move(done));
    };
    handlers.join = [this](const JoinRequest& request, auto done) { done(answer(request)); };
    handlers.transfer = [this](const TransferRequest& request, auto done) {
        done(answer(request));
    };
    endpoint_ = std::make_unique<controller::rpc::Endpoint>(home(), std::move(handlers));
    io::run_on(home(), [this] { update_roster(); });
    service_->subscribe(home(), [this](const metadata::ImagePtr& image, const auto& delta) {
        if (image->features() != delta->base()->features()) update_roster();
    });
    if (const auto& file = settings_.cluster.fault_file; !file.empty()) {
        ASSIGN_OR_RETURN(faults_, watch_link_faults(home(), file, settings_.id.value,
                                                    [this](const auto& nodes) { cut_off(nodes); }));
    }
    transport::Server::Options server;
    server.address = settings_.cluster.listen;
    server.security = security_;
    std::vector<grpc::Service*> services{&peers_->service(), &endpoint_->service()};
    services.insert(services.end(), services_.begin(), services_.end());
    ASSIGN_OR_RETURN(server_, transport::Server::start(server, services));
    return base::ok();
}

void ClusterMember::unreachable(const raft::Member& member, quorum::Trouble trouble,
                                const base::Status& status) {
    const bool closed = transport::closed_immediately(status);
    if (trouble == quorum::Trouble::distrusted ||
        (closed && ++closings_[member] == kClosingsToTell)) {
        const auto why = base::message(status);
        if (std::exchange(rejections_[member], why) != why)
            spdlog::warn("no Raft stream to peer {}: {}", member.id, why);
    }
    if (trouble == quorum::Trouble::rejected) {
        const auto why = absl::IsUnimplemented(status) ? "no node of a cluster listens there yet"
                                                       : base::message(status);
        // It is tried again every second.
        if (std::exchange(rejections_[member], why) != why)
            spdlog::warn("peer {} rejected our Raft stream: {}", member.id, why);
        if (absl::IsAborted(status)) probe(member);
    }
    if (trouble == quorum::Trouble::lost && events_.on_lost) events_.on_lost({member.id});
    // Whatever it has against this node, it is there.
    if (trouble == quorum::Trouble::rejected || trouble == quorum::Trouble::distrusted)
        gone_.erase(member);
    // A session is the stream to the node: nobody listens where it led to, so the process is gone.
    if (trouble != quorum::Trouble::refused) return;
    gone_.insert(member);
    // Where the cluster says that it listens, that is; elsewhere it may be alive.
    if (!by_operator_.contains(member)) service_->process_gone(member);
}

bool ClusterMember::gone(base::BrokerId id) const {
    const auto member = service_->configuration().find_id(id.value);
    return member && gone_.contains(*member) && !by_operator_.contains(*member);
}

void ClusterMember::cut_off(const std::set<int32_t>& nodes) {
    cut_ = nodes;
    peers_->set_cut(nodes);
    client_->set_cut(nodes);
    endpoint_->set_cut(nodes);
    if (events_.on_cut) events_.on_cut(nodes);
}

/// So that an orderly stop of who leads costs nobody an election's wait.
void ClusterMember::hand_over() {
    std::optional<raft::Member> asked;
    io::run_on(home(), [&] {
        if (service_->standing().leader != service_->self()) return;
        const auto voters = service_->configuration().voters;
        for (const auto& [voter, address] : voters) {
            if (voter == service_->self() || gone_.contains(voter)) continue;
            if (!service_->transfer_to({voter.id}).ok()) continue;
            spdlog::info("[controller {}] controlled shutdown: transferring to controller {}",
                         settings_.id.value, voter.id);
            asked = voter;
            return;
        }
    });
    // Until the other one leads: it may need this one's vote.
    for (auto left = kHandOverPatience; asked && left.count() > 0; left -= kHandOverPause) {
        std::this_thread::sleep_for(kHandOverPause);
        io::run_on(home(), [&] {
            const auto& leader = service_->standing().leader;
            const bool led = leader && leader != service_->self();
            // Stopped at the same time: nothing is left to wait for.
            if (led || gone_.contains(*asked)) asked.reset();
        });
    }
}

void ClusterMember::set_serving(bool serving) {
    if (server_) server_->set_serving(serving);
}

void ClusterMember::stop() {
    if (std::exchange(stopped_, true)) return;
    if (server_) hand_over();
    if (server_) server_->stop();
    server_.reset();
    if (endpoint_) endpoint_->stop();
    if (client_) client_->stop();
    if (peers_) peers_->stop();
    if (shards_ && service_) {
        io::wait_for([this](auto done) {
            service_->stop([this, done = std::move(done)]() mutable {
                joining_.reset();
                faults_.reset();
                done();
            });
        });
    }
    if (shards_) shards_->stop();
    peers_.reset();
    endpoint_.reset();
    client_.reset();
}

void ClusterMember::log_standing(const quorum::Standing& before,
                                 const quorum::Standing& now) const {
    const int32_t self = settings_.id.value;
    if (now.active && !before.active)
        return spdlog::info("[controller {} epoch {}] became the active controller", self,
                            now.term);
    if (before.active && !now.active)
        spdlog::info("[controller {} epoch {}] resigned as the active controller", self,
                     before.term);
    if (now.leader == before.leader || now.leader == service_->self()) return;
    if (now.leader)
        spdlog::info("[node {} epoch {}] controller {} is active", self, now.term, now.leader->id);
    else spdlog::info("[node {} epoch {}] no active controller is known", self, now.term);
}

void ClusterMember::standing_changed(const quorum::Standing& now) {
    log_standing(std::exchange(standing_, now), now);
    update_roster();
    look_after_membership();
    events_.on_standing(now);
}

/// Whoever knows this node may speak to it while it has no leader: it may be a new one, that the
/// configuration here does not name yet.
void ClusterMember::update_roster() {
    if (!peers_) return;
    quorum::Roster roster;
    const auto& configuration = service_->configuration();
    roster.members = configuration.members();
    by_operator_.clear();
    if (moved()) {
        // All may have moved. Until the cluster itself says where to, the operator's words hold.
        for (const auto& voter : settings_.cluster.voters)
            for (auto& [member, address] : roster.members)
                if (member.id == voter.id.value && found_.has(member) &&
                    address == found_.address(member)) {
                    address = voter.address;
                    by_operator_.insert(member);
                }
    }
    roster.open = !configuration.has(service_->self()) || !service_->standing().leader;
    roster.leader = service_->standing().leader;
    roster.levels = service_->image()->features();
    std::map<base::BrokerId, std::string> addresses;
    for (const auto& [member, address] : roster.members) addresses[{member.id}] = address;
    peers_->set_roster(std::move(roster));
    if (std::exchange(addresses_, addresses) != addresses && events_.on_addresses)
        events_.on_addresses(addresses_);
}

std::set<std::string> ClusterMember::others() const {
    std::set<std::string> out;
    for (const auto& voter : settings_.cluster.voters) out.insert(voter.address);
    const auto& configuration = service_->configuration();
    for (const auto& [member, address] : configuration.members()) out.insert(address);
    out.erase(settings_.cluster.address);
    return out;
}

bool ClusterMember::moved() const {
    const auto& self = service_->self();
    return found_.has(self) && found_.address(self) != settings_.cluster.address;
}

bool ClusterMember::settled() const {
    const auto& configuration = service_->configuration();
    const auto& self = service_->self();
    const auto founds = [&](const auto& voter) { return voter.id == settings_.id; };
    const bool to_vote = service_->image()->cluster_id().empty() &&
                         std::ranges::any_of(settings_.cluster.voters, founds);
    return (to_vote ? configuration.has_voter(self) : configuration.has(self)) &&
           configuration.address(self) == settings_.cluster.address && service_->standing().leader;
}

void ClusterMember::look_after_membership() {
    if (!peers_ || joining_ || settled()) return;
    rounds_without_leader_ = 0;
    joining_ = home().after(milliseconds(0), [this] { apply_if_outside(); });
}

void ClusterMember::apply_if_outside() {
    joining_.reset();
    if (settled()) return;
    joining_ = home().after(kApplyEvery, [this] { apply_if_outside(); });
    // A member that was taken out is told so by nobody: it hears no leader any more.
    const auto& configuration = service_->configuration();
    const bool led = service_->standing().leader.has_value();
    rounds_without_leader_ = led ? 0 : rounds_without_leader_ + 1;
    if (configuration.has(service_->self()) && !led &&
        rounds_without_leader_ < kRoundsWithoutLeader)
        return;
    const JoinRequest request{service_->self(),
                              settings_.cluster.address,
                              cluster_id_,
                              settings_.cluster.controller,
                              metadata::supported_features(),
                              recovery_->current()};
    if (service_->standing().leader == service_->self()) (void)answer(request);
    for (const auto& address : others())
        client_->join(address, -1, request, kApplyPatience,
                      [this](const base::Result<JoinReply>& r) { answered(r); });
}

void ClusterMember::probe(const raft::Member& member) {
    const auto address = addresses_.find({member.id});
    if (address == addresses_.end()) return;
    client_->join(address->second, member.id, probe_request(service_->self(), settings_),
                  kApplyPatience, [this](const base::Result<JoinReply>& r) { observe(r); });
}

void ClusterMember::observe(const base::Result<JoinReply>& reply) {
    if (!reply.ok() || reply->cluster_id != cluster_id_) return;
    const auto status = recovery_->observe(*reply, service_->raft().log().last() == 0);
    if (!status.ok()) return events_.on_failure(status);
    if (service_->standing().leader) return;
    const std::string why = recovery_->lost_majority(service_->configuration());
    if (std::exchange(lost_majority_, why) != why && !why.empty())
        spdlog::error("[node {}] {}", settings_.id.value, why);
    if (events_.on_lost_majority) events_.on_lost_majority(why);
}

void ClusterMember::answered(const base::Result<JoinReply>& reply) {
    observe(reply);
    if (!reply.ok() || reply->refusal.empty()) return;
    spdlog::debug("node {} rejected our join request: {}", reply->self.id, reply->refusal);
    const auto why = metadata::why_incompatible("this version of Moldau",
                                                metadata::supported_features(), reply->levels);
    if (!why || reply->cluster_id != cluster_id_) return;
    joining_.reset();
    events_.on_failure(base::precondition(*why));
}

base::Status ClusterMember::of_this_cluster(const std::string& cluster_id) const {
    if (cluster_id == cluster_id_) return base::ok();
    return base::precondition("this node belongs to cluster " + cluster_id_ + ", not to " +
                              cluster_id);
}

void ClusterMember::answer(controller::rpc::Call call,
                           base::Function<void(base::Result<CallResult>)> done) {
    if (auto refused = of_this_cluster(call.cluster_id); !refused.ok()) return done(refused);
    controller::Service::Encoded request{static_cast<kafka::ApiKey>(call.api_key), call.api_version,
                                         std::move(call.body), std::move(call.requester)};
    service_->call(std::move(request), [done = std::move(done)](CallOutcome outcome) mutable {
        done(call_result(std::move(outcome)));
    });
}

JoinReply ClusterMember::answer(const JoinRequest& request) {
    JoinReply reply;
    reply.cluster_id = cluster_id_;
    reply.self = service_->self();
    reply.levels = service_->image()->features();
    reply.recovery = recovery_->current();
    reply.last = service_->raft().log().last_position();
    reply.has_leader = service_->standing().leader.has_value();
    const std::string asker = "node " + std::to_string(request.self.id);
    if (request.cluster_id.empty()) {
        reply.refusal = "the join request has no cluster id";
    } else if (request.cluster_id != cluster_id_) {
        foreign_calls_.record(request.self.id, request.cluster_id, home().now());
        reply.refusal =
            "it belongs to cluster " + request.cluster_id + ", this is cluster " + cluster_id_;
    } else if (request.recovery != reply.recovery) {
        reply.refusal =
            "the quorum was recovered by force, and one of the two nodes has not rejoined it. That "
            "needs a release after 0.3.0";
    } else if (service_->standing().leader != reply.self) {
        reply.refusal = "not the leader, retry at the active controller";
    } else if (const auto why = metadata::why_incompatible(asker, request.features, reply.levels)) {
        reply.refusal = *why;
    } else if (const auto status = service_->apply({request.self, request.address, request.voter});
               !status.ok()) {
        reply.refusal = base::message(status);
        spdlog::warn("rejected join request from node {}: {}", request.self.id, reply.refusal);
    }
    return reply;
}

base::Status ClusterMember::answer(const TransferRequest& request) {
    RETURN_IF_ERROR(of_this_cluster(request.cluster_id));
    const auto& leader = service_->standing().leader;
    if (leader != service_->self())
        return absl::AbortedError(
            leader ? "not the active controller, that is " + std::to_string(leader->id)
                   : std::string("not the active controller, and none is known"));
    RETURN_IF_ERROR(service_->transfer_to(request.to));
    spdlog::info("[controller {}] transferring to controller {}, as requested", settings_.id.value,
                 request.to.value);
    return base::ok();
}

}  // namespace broker
