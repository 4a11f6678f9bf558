#pragma once
#include <stdexcept>
#include <string>
#include <string_view>

namespace moldau {

/// A failed operation. what() names the operation, the cause and, where there is one, a remedy.
class Error : public std::runtime_error {
  public:
    /// The values of code() that this client can report, with Kafka's names:
    ///
    ///     if (error.code() == moldau::Error::producer_fenced) …
    enum Code : int {
        unknown_server_error = -1,
        offset_out_of_range = 1,
        corrupt_message = 2,
        unknown_topic_or_partition = 3,
        leader_not_available = 5,
        not_leader_or_follower = 6,
        request_timed_out = 7,
        message_too_large = 10,
        network_exception = 13,
        coordinator_load_in_progress = 14,
        coordinator_not_available = 15,
        not_coordinator = 16,
        invalid_topic_exception = 17,
        record_list_too_large = 18,
        not_enough_replicas = 19,
        not_enough_replicas_after_append = 20,
        illegal_generation = 22,
        inconsistent_group_protocol = 23,
        invalid_group_id = 24,
        unknown_member_id = 25,
        rebalance_in_progress = 27,
        topic_authorization_failed = 29,
        group_authorization_failed = 30,
        cluster_authorization_failed = 31,
        invalid_timestamp = 32,
        unsupported_version = 35,
        topic_already_exists = 36,
        invalid_partitions = 37,
        invalid_replication_factor = 38,
        invalid_config = 40,
        invalid_request = 42,
        policy_violation = 44,
        out_of_order_sequence_number = 45,
        invalid_producer_epoch = 47,
        invalid_txn_state = 48,
        invalid_producer_id_mapping = 49,
        invalid_transaction_timeout = 50,
        concurrent_transactions = 51,
        transactional_id_authorization_failed = 53,
        operation_not_attempted = 55,
        kafka_storage_error = 56,
        unknown_producer_id = 59,
        group_id_not_found = 69,
        topic_deletion_disabled = 73,
        group_max_size_reached = 81,
        invalid_record = 87,
        unstable_offset_commit = 88,
        throttling_quota_exceeded = 89,
        producer_fenced = 90,
        unknown_topic_id = 100,
        transaction_abortable = 120,
        invalid_record_state = 121,
        share_session_not_found = 122,
        invalid_share_session_epoch = 123,
    };

    Error(int code, const std::string& text) : std::runtime_error(text), code_(code) {}

    /// Kafka's error code (https://kafka.apache.org/protocol#protocol_error_codes).
    int code() const { return code_; }
    /// Kafka's name for the code, such as "PRODUCER_FENCED".
    std::string_view name() const;
    /// Whether Kafka classifies the error as transient, so that the same call may succeed later.
    /// The client has already retried until its timeout. A record that failed with such an error
    /// may have been written, so sending it again can create a duplicate.
    bool retriable() const;

  private:
    int code_;
};

}  // namespace moldau
