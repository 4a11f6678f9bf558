#include "common/metadata/records.h"

#include <charconv>

namespace metadata {

namespace {

void fill(google::protobuf::RepeatedField<int32_t>* to, const std::vector<base::BrokerId>& ids) {
    to->Reserve(static_cast<int>(ids.size()));
    for (auto id : ids) to->Add(id.value);
}

v1::Record config_record(v1::ResourceType type, const std::string& resource,
                         const std::string& name, const std::optional<std::string>& value) {
    v1::Record r;
    auto* c = r.mutable_config();
    c->set_resource_type(type);
    c->set_resource_name(resource);
    c->set_name(name);
    if (value) c->set_value(*value);
    return r;
}

bool same_logs(const Partition& a, const Partition& b) {
    return a.offline_replicas == b.offline_replicas && a.corrupt_replicas == b.corrupt_replicas &&
           a.log_reports == b.log_reports && a.last_recovery == b.last_recovery;
}

void fill(v1::ReplicaLogs* to, const Partition& p) {
    fill(to->mutable_offline(), p.offline_replicas);
    fill(to->mutable_corrupt(), p.corrupt_replicas);
    for (const auto& report : p.log_reports) {
        auto* out = to->add_reports();
        out->set_broker_id(report.broker.value);
        out->set_start(report.start);
        out->set_end(report.end);
        for (const auto& e : report.epochs) {
            auto* epoch = out->add_epochs();
            epoch->set_epoch(e.epoch);
            epoch->set_end(e.end);
        }
        out->set_intact(report.intact);
        out->set_durable(report.durable);
    }
    if (p.last_recovery.epoch >= 0) to->set_recovery_epoch(p.last_recovery.epoch);
    to->set_recovery_safe(p.last_recovery.safe);
}

/// Nothing for one without a name.
template <class Code>
std::optional<Code> code_of(int32_t number) {
    const auto code = static_cast<Code>(number);
    if (static_cast<int32_t>(code) != number || rights::name(code) == rights::name(Code{}))
        return std::nullopt;
    return code;
}

}  // namespace

std::optional<base::BrokerId> parse_broker(const std::string& name) {
    if (name.empty()) return kNoBroker;
    int32_t id = -1;
    auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), id);
    if (error != std::errc{} || end != name.data() + name.size() || id < 0) return std::nullopt;
    return base::BrokerId{id};
}

v1::Record cluster_record(const std::string& cluster_id) {
    v1::Record r;
    r.mutable_cluster()->set_cluster_id(cluster_id);
    return r;
}

v1::Record feature_record(const std::string& name, int16_t level) {
    v1::Record r;
    r.mutable_feature_level()->set_name(name);
    r.mutable_feature_level()->set_level(level);
    return r;
}

v1::Record broker_record(const Broker& b) {
    v1::Record r;
    auto* out = r.mutable_register_broker();
    out->set_broker_id(b.id.value);
    set(out->mutable_incarnation(), b.incarnation);
    out->set_broker_epoch(b.epoch);
    for (const auto& e : b.endpoints) {
        auto* to = out->add_endpoints();
        to->set_listener(e.listener);
        to->set_host(e.host);
        to->set_port(e.port);
        to->set_security_protocol(e.security_protocol);
    }
    if (b.rack) out->set_rack(*b.rack);
    out->set_fenced(b.fenced);
    out->set_in_controlled_shutdown(b.in_controlled_shutdown);
    for (const auto& [name, range] : b.features) {
        auto* to = out->add_features();
        to->set_name(name);
        to->set_least(range.least);
        to->set_most(range.most);
    }
    for (const auto& id : b.log_dirs) set(out->add_log_dirs(), id);
    out->set_new_disk(b.new_disk);
    out->set_starting(b.starting);
    out->set_cordoned(b.cordoned);
    return r;
}

v1::Record broker_change_record(const Broker& b, std::optional<bool> fenced,
                                std::optional<bool> in_controlled_shutdown) {
    v1::Record r;
    auto* out = r.mutable_broker_change();
    out->set_broker_id(b.id.value);
    out->set_broker_epoch(b.epoch);
    if (fenced) out->set_fenced(*fenced);
    if (in_controlled_shutdown) out->set_in_controlled_shutdown(*in_controlled_shutdown);
    return r;
}

v1::Record unregister_broker_record(const Broker& b) {
    v1::Record r;
    r.mutable_unregister_broker()->set_broker_id(b.id.value);
    r.mutable_unregister_broker()->set_broker_epoch(b.epoch);
    return r;
}

v1::Record topic_record(const std::string& name, const base::TopicId& id) {
    v1::Record r;
    r.mutable_topic()->set_name(name);
    set(r.mutable_topic()->mutable_id(), id);
    return r;
}

v1::Record partition_record(const base::TopicId& topic, const Partition& p) {
    v1::Record r;
    auto* out = r.mutable_partition();
    set(out->mutable_topic_id(), topic);
    out->set_index(p.index);
    fill(out->mutable_replicas(), p.replicas);
    fill(out->mutable_isr(), p.isr);
    fill(out->mutable_elr(), p.elr);
    fill(out->mutable_last_known_elr(), p.last_known_elr);
    fill(out->mutable_adding_replicas(), p.adding_replicas);
    fill(out->mutable_removing_replicas(), p.removing_replicas);
    out->set_leader(p.leader.value);
    out->set_leader_epoch(p.leader_epoch);
    out->set_partition_epoch(p.partition_epoch);
    out->set_recovering(p.recovering);
    out->set_pinned(p.pinned);
    out->set_move(static_cast<uint32_t>(p.move));
    if (p.undelete_epoch >= 0) out->set_undelete_epoch(p.undelete_epoch);
    if (!same_logs(p, Partition{})) fill(out->mutable_logs(), p);
    return r;
}

v1::Record partition_change_record(const base::TopicId& topic, const Partition& from,
                                   const Partition& to) {
    v1::Record r;
    auto* out = r.mutable_partition_change();
    set(out->mutable_topic_id(), topic);
    out->set_index(from.index);
    auto change = [](const auto& old, const auto& now, auto field) {
        if (old != now) fill(field()->mutable_ids(), now);
    };
    change(from.replicas, to.replicas, [&] { return out->mutable_replicas(); });
    change(from.isr, to.isr, [&] { return out->mutable_isr(); });
    change(from.elr, to.elr, [&] { return out->mutable_elr(); });
    change(from.last_known_elr, to.last_known_elr, [&] { return out->mutable_last_known_elr(); });
    change(from.adding_replicas, to.adding_replicas,
           [&] { return out->mutable_adding_replicas(); });
    change(from.removing_replicas, to.removing_replicas,
           [&] { return out->mutable_removing_replicas(); });
    if (from.leader_epoch != to.leader_epoch) out->set_leader(to.leader.value);
    if (from.recovering != to.recovering) out->set_recovering(to.recovering);
    if (from.pinned != to.pinned) out->set_pinned(to.pinned);
    if (from.move != to.move) out->set_move(static_cast<uint32_t>(to.move));
    if (!same_logs(from, to)) fill(out->mutable_logs(), to);
    return r;
}

void set_logs(Partition& p, const v1::ReplicaLogs& logs) {
    p.offline_replicas = broker_ids(logs.offline());
    p.corrupt_replicas = broker_ids(logs.corrupt());
    p.log_reports.clear();
    for (const auto& r : logs.reports()) {
        LogReport report{.broker = base::BrokerId{r.broker_id()},
                         .start = r.start(),
                         .end = r.end(),
                         .intact = r.intact(),
                         .durable = r.durable()};
        for (const auto& e : r.epochs()) report.epochs.push_back({e.epoch(), e.end()});
        p.log_reports.push_back(std::move(report));
    }
    p.last_recovery = {logs.has_recovery_epoch() ? logs.recovery_epoch() : -1,
                       logs.recovery_safe()};
}

v1::Record remove_topic_record(const base::TopicId& id) {
    v1::Record r;
    set(r.mutable_remove_topic()->mutable_topic_id(), id);
    return r;
}

v1::Record topic_config_record(const std::string& topic, const std::string& name,
                               const std::optional<std::string>& value) {
    return config_record(v1::RESOURCE_TOPIC, topic, name, value);
}

v1::Record broker_config_record(base::BrokerId broker, const std::string& name,
                                const std::optional<std::string>& value) {
    return config_record(v1::RESOURCE_BROKER,
                         broker == kNoBroker ? "" : std::to_string(broker.value), name, value);
}

v1::Record group_config_record(const std::string& group, const std::string& name,
                               const std::optional<std::string>& value) {
    return config_record(v1::RESOURCE_GROUP, group, name, value);
}

v1::Record producer_ids_record(int64_t next, base::BrokerId to, int64_t broker_epoch) {
    v1::Record r;
    auto* out = r.mutable_producer_ids();
    out->set_broker_id(to.value);
    out->set_broker_epoch(broker_epoch);
    out->set_next(next);
    return r;
}

v1::Record scram_record(const std::string& user, identity::Hash hash,
                        const std::optional<identity::ScramCredential>& credential) {
    v1::Record r;
    auto* out = r.mutable_scram_credential();
    out->set_user(user);
    out->set_mechanism(mechanism_of(hash));
    if (!credential) return r;
    auto* keys = out->mutable_keys();
    keys->set_salt(credential->salt);
    keys->set_stored_key(credential->stored_key);
    keys->set_server_key(credential->server_key);
    keys->set_iterations(credential->iterations);
    return r;
}

v1::Record acl_record(const rights::Acl& acl, bool removed) {
    v1::Record r;
    auto* out = r.mutable_acl();
    out->set_resource_type(static_cast<int32_t>(acl.pattern.type));
    out->set_resource_name(acl.pattern.name);
    out->set_pattern_type(static_cast<int32_t>(acl.pattern.kind));
    out->set_principal(acl.principal);
    out->set_host(acl.host);
    out->set_operation(static_cast<int32_t>(acl.operation));
    out->set_permission(static_cast<int32_t>(acl.permission));
    out->set_removed(removed);
    return r;
}

std::optional<rights::Acl> acl_of(const v1::Acl& r) {
    const auto type = code_of<rights::ResourceType>(r.resource_type());
    const auto kind = code_of<rights::PatternType>(r.pattern_type());
    const auto operation = code_of<rights::Operation>(r.operation());
    const auto permission = code_of<rights::Permission>(r.permission());
    if (!type || !kind || !operation || !permission) return std::nullopt;
    return rights::Acl{
        {*type, r.resource_name(), *kind}, r.principal(), r.host(), *operation, *permission};
}

v1::Record token_record(const std::string& id, const std::optional<DelegationToken>& token) {
    v1::Record r;
    auto* out = r.mutable_delegation_token();
    out->set_id(id);
    if (!token) return r;
    auto* terms = out->mutable_terms();
    terms->set_owner(token->owner);
    terms->set_requester(token->requester);
    for (const auto& renewer : token->renewers) terms->add_renewers(renewer);
    terms->set_issued_ms(token->issue_time);
    terms->set_expires_ms(token->expiry_time);
    terms->set_ends_ms(token->max_time);
    terms->set_digest(token->digest);
    return r;
}

v1::Record quota_record(rights::Quota quota, const rights::QuotaEntity& entity,
                        std::optional<double> limit) {
    v1::Record r;
    auto* out = r.mutable_client_quota();
    if (entity.user) out->set_user(*entity.user);
    if (entity.client_id) out->set_client_id(*entity.client_id);
    if (entity.ip) out->set_ip(*entity.ip);
    out->set_name(std::string(rights::name(quota)));
    if (limit) out->set_limit(*limit);
    return r;
}

rights::QuotaEntity quota_entity_of(const v1::ClientQuota& r) {
    rights::QuotaEntity entity;
    if (r.has_user()) entity.user = r.user();
    if (r.has_client_id()) entity.client_id = r.client_id();
    if (r.has_ip()) entity.ip = r.ip();
    return entity;
}

}  // namespace metadata
