#include "client/cluster/errors.h"

namespace client {

namespace {

std::string_view usual_remedy(kafka::ErrorCode code) {
    using kafka::ErrorCode;
    switch (code) {
        case ErrorCode::unknown_topic_or_partition:
            return "create the topic, or have the brokers do so (auto.create.topics.enable)";
        case ErrorCode::offset_out_of_range:
            return "seek() to moldau::oldest for what is still there";
        case ErrorCode::message_too_large:
        case ErrorCode::record_list_too_large:
            return "raise the topic's max.message.bytes, or send smaller records";
        case ErrorCode::not_enough_replicas:
        case ErrorCode::not_enough_replicas_after_append:
            return "start the brokers that are missing: fewer replicas than min.insync.replicas "
                   "are in sync";
        case ErrorCode::topic_authorization_failed:
        case ErrorCode::group_authorization_failed:
        case ErrorCode::cluster_authorization_failed:
        case ErrorCode::transactional_id_authorization_failed:
            return "give the right for it to the user that the client's certificate names";
        case ErrorCode::network_exception:
            return "check that the addresses are those of controller listeners (port 19092), and "
                   "that Tls is given if they speak it";
        case ErrorCode::producer_fenced:
            return "end the older one of two producers that have the same transactional_id, or "
                   "give each its own";
        case ErrorCode::invalid_transaction_timeout:
            return "lower ProducerOptions::transaction_timeout, or raise the brokers' "
                   "transaction.max.timeout.ms";
        default:
            return {};
    }
}

}  // namespace

moldau::Error error(const std::string& subject, const kafka::Error& cause,
                    std::string_view remedy) {
    std::string text = subject + ": " + std::string(kafka::name(cause.code));
    if (!cause.message.empty() && cause.message != kafka::name(cause.code))
        text += ", " + cause.message;
    if (remedy.empty()) remedy = usual_remedy(cause.code);
    if (!remedy.empty()) text += ". To do: " + std::string(remedy);
    return {static_cast<int>(cause.code), text};
}

std::string partition_label(std::string_view topic, int32_t partition) {
    return std::string(topic) + "-" + std::to_string(partition);
}

}  // namespace client

namespace moldau {

std::string_view Error::name() const { return kafka::name(static_cast<kafka::ErrorCode>(code_)); }

bool Error::retriable() const { return kafka::retriable(static_cast<kafka::ErrorCode>(code_)); }

}  // namespace moldau
