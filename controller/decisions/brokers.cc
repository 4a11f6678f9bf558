#include "controller/decisions/brokers.h"

#include <algorithm>
#include <iterator>

#include "common/base/contains.h"
#include "common/config/balancer_options.h"
#include "common/config/broker_options.h"
#include "common/metadata/drained.h"
#include "common/metadata/features.h"
#include "common/metadata/partition_state.h"
#include "common/metadata/records.h"
#include "common/metadata/restored_ids.h"
#include "controller/decisions/deleted_topics.h"
#include "controller/decisions/elections.h"
#include "controller/decisions/shared_defaults.h"

namespace controller {

namespace {

using base::BrokerId;
using kafka::Error;
using kafka::ErrorCode;
using metadata::Broker;

constexpr int32_t kProducerIdBlock = 1000;

void append(Records& to, Records more) {
    to.insert(to.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

std::optional<Error> unfit(const State& state, const Broker& broker) {
    if (broker.id.value < 0)
        return Error{ErrorCode::invalid_request, "a broker's id is 0 or greater"};
    for (const auto& [name, levels] : broker.features)
        if (levels.least < 0 || levels.least > levels.most)
            return Error{ErrorCode::invalid_request, "feature " + name + " has no levels"};
    if (auto why =
            metadata::why_incompatible("broker " + std::to_string(broker.id.value),
                                       metadata::features_of(broker), state.image.features()))
        return Error{ErrorCode::unsupported_version, *std::move(why)};
    return std::nullopt;
}

/// `records` change the broker itself. Elections go by what it is after them.
void append_shift(const State& state, const Shift& how, Records& records) {
    const auto image = replayed(state, records);
    append(records, shift({*image, state.static_configs, state.self}, how));
}

void clear_configs(const State& state, BrokerId id, std::initializer_list<const char*> options,
                   Records& records) {
    for (const char* option : options)
        if (state.image.broker_configs(id).contains(option))
            records.push_back(metadata::broker_config_record(id, option, std::nullopt));
}

Records fencing(const State& state, const Broker& broker) {
    if (broker.fenced && !broker.starting) return {};
    Records records{metadata::broker_change_record(broker, true, std::nullopt)};
    append_shift(state, {broker.id, Shift::leaves}, records);
    return records;
}

/// Takes it into service. A shutdown that it no longer wants ends here.
Records entering(const State& state, const Broker& broker) {
    if (!broker.fenced && !broker.in_controlled_shutdown) return {};
    const auto no_longer = [](bool it_is) { return it_is ? std::optional(false) : std::nullopt; };
    Records records{metadata::broker_change_record(broker, no_longer(broker.fenced),
                                                   no_longer(broker.in_controlled_shutdown))};
    append(records, shift(state, {broker.id, Shift::joins}));
    return records;
}

/// By the log directories that both registrations tell of.
struct Kept {
    bool all = true;
    bool none = false;
};
Kept kept(const std::vector<base::Uuid>& old, const std::vector<base::Uuid>& now) {
    if (old.empty() || now.empty()) return {};
    const auto same = static_cast<size_t>(
        std::ranges::count_if(old, [&](const auto& id) { return contains(now, id); }));
    return {same == old.size(), same == 0};
}

/// Partitions may still count on an unregistered id. Only its former disks can vouch for them.
Kept kept_since_unregistration(const metadata::Image& image, const Registration& r) {
    const auto& former = image.safeguards().former_log_dirs;
    if (const auto found = former.find(r.broker.id); found != former.end())
        return kept(found->second, r.broker.log_dirs);
    // Below metadata.version 13, only an earlier epoch shows that the disk is not blank.
    return {.none = r.previous_epoch < 0 && has_replicas(image, r.broker.id)};
}

/// How a process that starts leaves what it was a part of.
Shift::Kind leaving(const metadata::Image& image, const Broker* old, const Registration& r) {
    const Kept dirs =
        old ? kept(old->log_dirs, r.broker.log_dirs) : kept_since_unregistration(image, r);
    if (dirs.none) return Shift::leaves_blank;
    const bool orderly = old && old->epoch == r.previous_epoch && dirs.all;
    return orderly ? Shift::leaves : Shift::leaves_unclean;
}

bool has_new_disk(const Broker* old, Shift::Kind leaves) {
    return leaves == Shift::leaves_blank || (old && old->new_disk && leaves != Shift::leaves);
}

/// A partition would come up empty if its last restored replica registered with a blank disk.
std::optional<Error> missed_restore(const metadata::Image& image, const Broker& broker) {
    const base::Uuid restored = metadata::restored_log_dir_id(image.cluster_id(), broker.id);
    const auto& former = image.safeguards().former_log_dirs;
    const auto awaited = former.find(broker.id);
    if (image.broker(broker.id) != nullptr || awaited == former.end() ||
        awaited->second != std::vector{restored} || base::contains(broker.log_dirs, restored))
        return std::nullopt;
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions)
            if (metadata::last_complete_replicas(*p) == BrokerIds{broker.id})
                return Error{ErrorCode::log_dir_not_found,
                             "it was not restored, and no other broker has " + name + "-" +
                                 std::to_string(p->index)};
    return std::nullopt;
}

/// One step of a controlled shutdown.
Decision<HeartbeatAnswer> withdraw(const State& state, const Broker& broker,
                                   const Withdrawal& known, size_t most) {
    Decision<HeartbeatAnswer> d;
    d.response.fenced = broker.fenced;
    if (!broker.fenced) {
        Records moved = shift(state, {broker.id, Shift::leaves}, most);
        if (!broker.in_controlled_shutdown)
            d.records.push_back(metadata::broker_change_record(broker, std::nullopt, true));
        d.response.more_to_move = moved.size() >= most;
        append(d.records, std::move(moved));
        d.response.leads_nothing = !d.response.more_to_move;
        if (!d.records.empty() || !known.done || known.seen_by_all < *known.done) return d;
        d.records = fencing(state, broker);
    }
    d.response = {.fenced = true, .may_stop = true, .leads_nothing = true};
    return d;
}

}  // namespace

std::optional<Error> stale_epoch(const State& state, BrokerId id, int64_t epoch) {
    const Broker* broker = state.image.broker(id);
    std::string who = "broker " + std::to_string(id.value);
    if (!broker) return Error{ErrorCode::broker_id_not_registered, who + " is not registered"};
    if (broker->epoch != epoch)
        return Error{ErrorCode::stale_broker_epoch,
                     who + " has epoch " + std::to_string(broker->epoch) +
                         " now: another process of it has registered"};
    return std::nullopt;
}

kafka::Outcome<Decision<int64_t>> register_broker(const State& state, Registration r, int64_t index,
                                                  bool session_alive) {
    Broker& broker = r.broker;
    const Broker* old = state.image.broker(broker.id);
    const bool same = old && old->incarnation == broker.incarnation;
    if (old && !same && session_alive)
        return Error{ErrorCode::duplicate_broker_registration,
                     "broker " + std::to_string(broker.id.value) +
                         " is already registered by another process"};
    if (auto e = unfit(state, broker)) return *e;
    if (auto e = missed_restore(state.image, broker)) return *e;
    broker.epoch = same ? old->epoch : index;
    broker.fenced = same ? old->fenced : true;
    broker.in_controlled_shutdown = same && old->in_controlled_shutdown;
    broker.cordoned = old && old->cordoned;
    const auto leaves = leaving(state.image, old, r);
    broker.new_disk = same ? old->new_disk : has_new_disk(old, leaves);
    broker.starting = same ? old->starting : metadata::log_reports_served(state.image);
    Decision<int64_t> d{{}, broker.epoch};
    if (same && *old == broker) return d;
    d.records.push_back(metadata::broker_record(broker));
    if (same) return d;
    // Whoever drained it did so for this start.
    if (metadata::drained(state.image, broker.id))
        d.records.push_back(
            metadata::broker_config_record(broker.id, config::kDrained, std::nullopt));
    clear_configs(state, broker.id, {config::broker_stop_approved}, d.records);
    if (leaves == Shift::leaves_blank) record_lost_broker(state.image, broker.id, d.records);
    append_shift(state, {broker.id, leaves}, d.records);
    return d;
}

kafka::Outcome<Decision<std::monostate>> fence_broker(const State& state, BrokerId id,
                                                      int64_t epoch) {
    if (auto error = stale_epoch(state, id, epoch)) return *error;
    return Decision<std::monostate>{fencing(state, *state.image.broker(id)), {}};
}

Records prepare_fencing(const State& state, BrokerId id, ShiftPosition& position, size_t step) {
    if (state.image.replica_counts(id).replicas <= step) return {};
    const Shift leaving{.broker = id, .kind = Shift::leaves, .keeps_leaders = true};
    Records records = shift(state, leaving, step, position);
    if (records.size() < step) {
        // The broker may have returned to partitions that earlier steps have passed.
        position = {};
        records = shift(state, leaving, step, position);
    }
    return records.size() < step ? Records() : std::move(records);
}

kafka::Outcome<Decision<std::monostate>> unregister_broker(const State& state, BrokerId id) {
    const Broker* broker = state.image.broker(id);
    if (!broker)
        return Error{ErrorCode::broker_id_not_registered,
                     "broker " + std::to_string(id.value) + " is not registered"};
    Decision<std::monostate> d{shift(state, {id, Shift::leaves}), {}};
    d.records.push_back(metadata::unregister_broker_record(*broker));
    // A broker that joins later under this id is a new one.
    clear_configs(state, id,
                  {config::broker_leaving, config::broker_stop_approved, config::cordoned_log_dirs},
                  d.records);
    record_lost_broker(state.image, id, d.records);
    preserve_safeguards(state, *broker, d.records);
    // Below metadata.version 13, the defaults depend on how many brokers there are.
    review_partitions(state, d.records);
    return d;
}

kafka::Outcome<Decision<HeartbeatAnswer>> heartbeat(const State& state, const Heartbeat& beat,
                                                    const Withdrawal& known, size_t most) {
    if (auto error = stale_epoch(state, beat.broker, beat.epoch)) return *error;
    const Broker& broker = *state.image.broker(beat.broker);
    Decision<HeartbeatAnswer> d;
    if (beat.wants_shutdown) {
        d = withdraw(state, broker, known, most);
    } else if (!beat.wants_fence && beat.metadata_index >= broker.epoch) {
        d.records = entering(state, broker);
        d.response.fenced = false;
    } else {
        d.response.fenced = broker.fenced;
    }
    d.response.caught_up = beat.metadata_index >= state.image.position().index;
    return d;
}

Records set_cordoned(const State& state, BrokerId id, bool cordoned) {
    const Broker& broker = *state.image.broker(id);
    if (broker.cordoned == cordoned || !metadata::balancer_served(state.image)) return {};
    auto record = metadata::broker_change_record(broker, std::nullopt, std::nullopt);
    record.mutable_broker_change()->set_cordoned(cordoned);
    return {std::move(record)};
}

kafka::Outcome<Decision<ProducerIdBlock>> allocate_producer_ids(const State& state, BrokerId id,
                                                                int64_t epoch) {
    if (auto error = stale_epoch(state, id, epoch)) return *error;
    int64_t first = state.image.next_producer_id();
    if (first > INT64_MAX - kProducerIdBlock)
        return Error{ErrorCode::unknown_server_error, "no producer ids are left"};
    return Decision<ProducerIdBlock>{
        {metadata::producer_ids_record(first + kProducerIdBlock, id, epoch)},
        {first, kProducerIdBlock}};
}

}  // namespace controller
