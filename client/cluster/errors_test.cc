#include "client/cluster/errors.h"

#include <gtest/gtest.h>

namespace client {
namespace {

#define HAS_KAFKAS_VALUE(name) \
    static_assert(moldau::Error::name == static_cast<int>(kafka::ErrorCode::name))
HAS_KAFKAS_VALUE(unknown_server_error);
HAS_KAFKAS_VALUE(offset_out_of_range);
HAS_KAFKAS_VALUE(corrupt_message);
HAS_KAFKAS_VALUE(unknown_topic_or_partition);
HAS_KAFKAS_VALUE(leader_not_available);
HAS_KAFKAS_VALUE(not_leader_or_follower);
HAS_KAFKAS_VALUE(request_timed_out);
HAS_KAFKAS_VALUE(message_too_large);
HAS_KAFKAS_VALUE(network_exception);
HAS_KAFKAS_VALUE(coordinator_load_in_progress);
HAS_KAFKAS_VALUE(coordinator_not_available);
HAS_KAFKAS_VALUE(not_coordinator);
HAS_KAFKAS_VALUE(invalid_topic_exception);
HAS_KAFKAS_VALUE(record_list_too_large);
HAS_KAFKAS_VALUE(not_enough_replicas);
HAS_KAFKAS_VALUE(not_enough_replicas_after_append);
HAS_KAFKAS_VALUE(illegal_generation);
HAS_KAFKAS_VALUE(inconsistent_group_protocol);
HAS_KAFKAS_VALUE(invalid_group_id);
HAS_KAFKAS_VALUE(unknown_member_id);
HAS_KAFKAS_VALUE(rebalance_in_progress);
HAS_KAFKAS_VALUE(topic_authorization_failed);
HAS_KAFKAS_VALUE(group_authorization_failed);
HAS_KAFKAS_VALUE(cluster_authorization_failed);
HAS_KAFKAS_VALUE(invalid_timestamp);
HAS_KAFKAS_VALUE(unsupported_version);
HAS_KAFKAS_VALUE(topic_already_exists);
HAS_KAFKAS_VALUE(invalid_partitions);
HAS_KAFKAS_VALUE(invalid_replication_factor);
HAS_KAFKAS_VALUE(invalid_config);
HAS_KAFKAS_VALUE(invalid_request);
HAS_KAFKAS_VALUE(policy_violation);
HAS_KAFKAS_VALUE(out_of_order_sequence_number);
HAS_KAFKAS_VALUE(invalid_producer_epoch);
HAS_KAFKAS_VALUE(invalid_txn_state);
HAS_KAFKAS_VALUE(invalid_producer_id_mapping);
HAS_KAFKAS_VALUE(invalid_transaction_timeout);
HAS_KAFKAS_VALUE(concurrent_transactions);
HAS_KAFKAS_VALUE(transactional_id_authorization_failed);
HAS_KAFKAS_VALUE(operation_not_attempted);
HAS_KAFKAS_VALUE(kafka_storage_error);
HAS_KAFKAS_VALUE(unknown_producer_id);
HAS_KAFKAS_VALUE(topic_deletion_disabled);
HAS_KAFKAS_VALUE(group_max_size_reached);
HAS_KAFKAS_VALUE(invalid_record);
HAS_KAFKAS_VALUE(unstable_offset_commit);
HAS_KAFKAS_VALUE(throttling_quota_exceeded);
HAS_KAFKAS_VALUE(producer_fenced);
HAS_KAFKAS_VALUE(unknown_topic_id);
HAS_KAFKAS_VALUE(transaction_abortable);
#undef HAS_KAFKAS_VALUE

TEST(ErrorTest, HasKafkasNameAndRetriability) {
    const auto fenced = error("commit()", {kafka::ErrorCode::producer_fenced, {}});
    EXPECT_EQ(fenced.code(), moldau::Error::producer_fenced);
    EXPECT_EQ(fenced.name(), "PRODUCER_FENCED");
    EXPECT_FALSE(fenced.retriable());
    EXPECT_TRUE(moldau::Error(moldau::Error::request_timed_out, "").retriable());
    EXPECT_EQ(moldau::Error(9999, "").name(), "UNKNOWN_CODE");
}

}  // namespace
}  // namespace client
