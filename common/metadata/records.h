#pragma once
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/metadata/delegation_token.h"
#include "common/metadata/image.h"
#include "common/metadata/scram_user.h"
#include "common/security/rights/acl.h"
#include "common/security/rights/quotas.h"
#include "proto/metadata.pb.h"

// Small conversions between records and our types, and the records that decisions are made of.
// Heavy (Protobuf): include it in .cc files only.
namespace metadata {

namespace v1 = ::moldau::metadata::v1;

inline base::Uuid uuid(const v1::Uuid& u) { return {u.hi(), u.lo()}; }
inline void set(v1::Uuid* to, const base::Uuid& from) {
    to->set_hi(from.hi);
    to->set_lo(from.lo);
}

inline std::vector<base::BrokerId> broker_ids(const google::protobuf::RepeatedField<int32_t>& ids) {
    std::vector<base::BrokerId> out;
    out.reserve(static_cast<size_t>(ids.size()));
    for (int32_t id : ids) out.push_back(base::BrokerId{id});
    return out;
}

/// The error for a record that does not fit the state.
inline base::Status invalid_record(const std::string& what) {
    return base::invalid("metadata record: " + what);
}
/// The broker id that names a config resource; -1 for the cluster-wide default.
std::optional<base::BrokerId> parse_broker(const std::string& name);

v1::Record cluster_record(const std::string& cluster_id);
v1::Record feature_record(const std::string& name, int16_t level);
v1::Record broker_record(const Broker&);
/// Of the broker's present registration; what is not given stays.
v1::Record broker_change_record(const Broker&, std::optional<bool> fenced,
                                std::optional<bool> in_controlled_shutdown);
v1::Record unregister_broker_record(const Broker&);
v1::Record topic_record(const std::string& name, const base::TopicId&);
v1::Record partition_record(const base::TopicId&, const Partition&);
/// What makes `from` to `to`. The two differ in the leader epoch by at most one, and by one where
/// they differ in the leader; replaying it raises the partition epoch.
v1::Record partition_change_record(const base::TopicId&, const Partition& from,
                                   const Partition& to);
/// Replaces what the partition has of its replicas' logs with what a record says.
void set_logs(Partition&, const v1::ReplicaLogs&);
v1::Record remove_topic_record(const base::TopicId&);
/// Without a value: the config goes back to what holds without it.
v1::Record topic_config_record(const std::string& topic, const std::string& name,
                               const std::optional<std::string>& value);
/// Broker -1: the cluster-wide default.
v1::Record broker_config_record(base::BrokerId, const std::string& name,
                                const std::optional<std::string>& value);
v1::Record group_config_record(const std::string& group, const std::string& name,
                               const std::optional<std::string>& value);
v1::Record producer_ids_record(int64_t next, base::BrokerId to, int64_t broker_epoch);

/// Without a credential: the user has none for this mechanism any more.
v1::Record scram_record(const std::string& user, identity::Hash,
                        const std::optional<identity::ScramCredential>&);
v1::Record acl_record(const rights::Acl&, bool removed = false);
/// Nothing if it has a code that this version does not know.
std::optional<rights::Acl> acl_of(const v1::Acl&);
/// Without a token: there is none of this id any more.
v1::Record token_record(const std::string& id, const std::optional<DelegationToken>&);
/// Without a limit: there is none any more.
v1::Record quota_record(rights::Quota, const rights::QuotaEntity&, std::optional<double> limit);
rights::QuotaEntity quota_entity_of(const v1::ClientQuota&);

}  // namespace metadata
