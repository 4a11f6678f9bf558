// Writes and replays the records of cluster links.
#include "common/metadata/link_records.h"

#include <utility>

#include "common/metadata/delta.h"

namespace metadata {

namespace {

void set_drain(v1::Drain* to, const Drain& drain) {
    to->set_timeout_ms(drain.timeout_ms);
    to->set_error(drain.error);
}

Drain drain_of(const v1::Drain& r) { return {r.timeout_ms(), r.error()}; }

void set_transaction(v1::CopiedPartition::Transaction* to, const CopiedPartition::Transaction& t) {
    to->set_producer_id(t.producer_id);
    to->set_first_offset(t.first_offset);
}

CopiedPartition copied_partition_of(const v1::CopiedPartition& r) {
    CopiedPartition out;
    if (r.has_failure())
        out.failure = {static_cast<base::CopyFailure>(r.failure().reason()), r.failure().offset(),
                       r.failure().message()};
    if (r.has_end()) {
        out.copied_end = r.end().offset();
        out.source_end = r.end().source_end();
        for (const auto& t : r.end().aborted())
            out.aborted.push_back({t.producer_id(), t.first_offset()});
    }
    if (r.has_promotion_epoch()) out.promotion_epoch = r.promotion_epoch();
    if (r.has_reversal()) {
        out.reversal_epoch = r.reversal().epoch();
        out.reversal_offset = r.reversal().offset();
        for (const auto& t : r.reversal().torn())
            out.torn.push_back({t.producer_id(), t.first_offset()});
    }
    out.began_empty = r.began_empty();
    return out;
}

}  // namespace

v1::Record link_record(const Link& link) {
    v1::Record r;
    auto* out = r.mutable_link();
    out->set_name(link.name);
    set(out->mutable_id(), link.id);
    out->set_epoch(link.epoch);
    out->set_state(static_cast<uint32_t>(link.state));
    out->set_since_ms(link.since_ms);
    set_drain(out->mutable_drain(), link.drain);
    out->set_source_cluster_id(link.source_cluster_id);
    for (const auto& [name, value] : link.options) {
        auto* option = out->add_options();
        option->set_name(name);
        option->set_value(value);
    }
    for (const auto& topic : link.deleted_topics) out->add_deleted_topics(topic);
    out->set_start_applied(link.start_applied);
    return r;
}

v1::Record remove_link_record(const std::string& name) {
    v1::Record r;
    r.mutable_link()->set_name(name);
    r.mutable_link()->set_removed(true);
    return r;
}

v1::Record link_acl_record(const std::string& link, const rights::Acl& acl, bool owned) {
    v1::Record r;
    auto* out = r.mutable_link_right();
    out->set_link(link);
    *out->mutable_acl() = acl_record(acl).acl();
    out->set_owned(owned);
    return r;
}

v1::Record link_quota_record(const std::string& link, rights::Quota quota,
                             const rights::QuotaEntity& entity, bool owned) {
    v1::Record r;
    auto* out = r.mutable_link_right();
    out->set_link(link);
    *out->mutable_quota() = quota_record(quota, entity, std::nullopt).client_quota();
    out->set_owned(owned);
    return r;
}

v1::Record copy_record(const base::TopicId& topic, const Copy& copy) {
    v1::Record r;
    auto* out = r.mutable_copy();
    set(out->mutable_topic_id(), topic);
    out->set_link(copy.link);
    set(out->mutable_link_id(), copy.link_id);
    set(out->mutable_source_topic_id(), copy.source_topic_id);
    out->set_state(static_cast<uint32_t>(copy.state));
    out->set_epoch(copy.epoch);
    out->set_since_ms(copy.since_ms);
    out->set_created_ms(copy.created_ms);
    if (copy.first_later_partition) out->set_first_later_partition(*copy.first_later_partition);
    out->set_tombstones_since_ms(copy.tombstones_since_ms);
    set_drain(out->mutable_drain(), copy.drain);
    return r;
}

v1::Record copied_partition_record(const base::TopicId& topic, base::PartitionIndex index,
                                   const CopiedPartition& p) {
    v1::Record r;
    auto* out = r.mutable_copied_partition();
    set(out->mutable_topic_id(), topic);
    out->set_index(index);
    if (p.failed()) {
        out->mutable_failure()->set_reason(static_cast<uint32_t>(p.failure.reason));
        out->mutable_failure()->set_offset(p.failure.offset);
        out->mutable_failure()->set_message(p.failure.message);
    }
    if (p.copied_end >= 0) {
        auto* end = out->mutable_end();
        end->set_offset(p.copied_end);
        end->set_source_end(p.source_end);
        for (const auto& t : p.aborted) set_transaction(end->add_aborted(), t);
    }
    if (p.promotion_epoch >= 0) out->set_promotion_epoch(p.promotion_epoch);
    if (p.reversal_epoch >= 0) {
        out->mutable_reversal()->set_epoch(p.reversal_epoch);
        out->mutable_reversal()->set_offset(p.reversal_offset);
        for (const auto& t : p.torn) set_transaction(out->mutable_reversal()->add_torn(), t);
    }
    out->set_began_empty(p.began_empty);
    return r;
}

bool has_unknown_link_value(const v1::Record& r) {
    const auto& right = r.link_right();
    return r.link().state() >= base::link_state_names.size() ||
           r.copy().state() >= base::copy_state_names.size() ||
           r.copied_partition().failure().reason() >= base::copy_failure_names.size() ||
           (right.has_acl() && !acl_of(right.acl())) ||
           (r.has_link_right() && !right.has_acl() && !rights::quota(right.quota().name()));
}

base::Status Delta::set_link(const v1::Link& r) {
    if (r.name().empty()) return invalid_record("a link without a name");
    const auto old = next_.link(r.name());
    if (r.removed()) {
        if (!old) return invalid_record("removes an unknown link");
        next_.links_.erase(r.name());
        link_rights_.erase(r.name());
        return base::ok();
    }
    Link link{.name = r.name(),
              .id = uuid(r.id()),
              .epoch = r.epoch(),
              .state = static_cast<base::LinkState>(r.state()),
              .since_ms = r.since_ms(),
              .drain = drain_of(r.drain()),
              .source_cluster_id = r.source_cluster_id(),
              .start_applied = r.start_applied()};
    link.deleted_topics.insert(r.deleted_topics().begin(), r.deleted_topics().end());
    for (const auto& option : r.options()) link.options[option.name()] = option.value();
    if (old) link.rights = old->rights;
    next_.links_.put(r.name(), std::make_shared<const Link>(std::move(link)));
    return base::ok();
}

base::Status Delta::set_link_right(const v1::LinkRight& r) {
    const auto link = next_.link(r.link());
    if (!link) return invalid_record("a right of an unknown link");
    auto& edited = link_rights_[r.link()];
    if (!edited) edited = std::make_shared<LinkRights>(*link->rights);
    const auto update = [&](auto& owned, auto right) {
        if (r.owned()) owned.insert(std::move(right));
        else owned.erase(right);
    };
    if (auto acl = acl_of(r.acl())) update(edited->acls, *std::move(acl));
    else if (const auto quota = rights::quota(r.quota().name()))
        update(edited->quotas, std::pair(*quota, quota_entity_of(r.quota())));
    return base::ok();
}

void Delta::apply_link_rights() {
    for (auto& [name, edited] : std::exchange(link_rights_, {})) {
        auto link = std::make_shared<Link>(*next_.link(name));
        link->rights = std::move(edited);
        next_.links_.put(name, std::move(link));
    }
}

base::Status Delta::set_copy(const v1::Copy& r) {
    const Topic* topic = current(uuid(r.topic_id()));
    if (topic == nullptr) return invalid_record("a copy of an unknown topic");
    Topic& editing = edit(*topic);
    Copy copy{.link = r.link(),
              .link_id = uuid(r.link_id()),
              .source_topic_id = uuid(r.source_topic_id()),
              .state = static_cast<base::CopyState>(r.state()),
              .epoch = r.epoch(),
              .since_ms = r.since_ms(),
              .drain = drain_of(r.drain()),
              .created_ms = r.created_ms(),
              .tombstones_since_ms = r.tombstones_since_ms()};
    if (r.has_first_later_partition()) copy.first_later_partition = r.first_later_partition();
    editing.copy = std::make_shared<const Copy>(std::move(copy));
    auto& changed = topics_[editing.id].partitions;
    for (const auto& p : editing.partitions) changed.insert(p->index);
    return base::ok();
}

base::Status Delta::set_copied_partition(const v1::CopiedPartition& r) {
    const Topic* topic = current(uuid(r.topic_id()));
    if (topic == nullptr || !topic->copy || topic->partition(r.index()) == nullptr)
        return invalid_record("the state of a partition that is not a copy");
    Topic& editing = edit(*topic);
    editing.copied.resize(editing.partitions.size());
    editing.copied[static_cast<size_t>(r.index())] =
        std::make_shared<const CopiedPartition>(copied_partition_of(r));
    topics_[editing.id].partitions.insert(r.index());
    return base::ok();
}

}  // namespace metadata
