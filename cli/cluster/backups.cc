#include "cli/cluster/backups.h"

namespace cli {

base::Result<Connection*> broker_with_backups(KafkaClient& client) {
    ASSIGN_OR_RETURN(Connection* const broker, client.any());
    if (broker->serves(kafka::ApiKey::describe_backups)) return broker;
    return base::precondition(broker->peer().text() +
                              " takes no backups: it is Apache Kafka, or an older Moldau");
}

base::Result<Connection*> broker_with_the_bucket(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto state,
                     describe_backups(client, broker_with_backups(client), false));
    if (state.bucket_error.empty()) return client.any();
    ASSIGN_OR_RETURN(const auto metadata, client.metadata(std::vector<std::string>{}));
    for (const auto& other : metadata.brokers) {
        auto broker = client.broker(other.node_id);
        const auto theirs = describe_backups(client, broker, false);
        if (theirs.ok() && theirs->bucket_error.empty()) return broker;
    }
    return client.any();
}

base::Result<kafka::DescribeBackupsResponse> describe_backups(
    KafkaClient& client, const base::Result<Connection*>& broker, bool refresh) {
    ASSIGN_OR_RETURN(auto response, client.call<kafka::DescribeBackupsResponse>(
                                        broker, kafka::DescribeBackupsRequest{refresh}));
    RETURN_IF_ERROR(check_error(response, "can't list the backups"));
    return response;
}

}  // namespace cli
