#include "cli/cluster/backups.h"

namespace cli {

base::Result<Connection*> broker_with_backups(KafkaClient& client) {
    ASSIGN_OR_RETURN(Connection* const broker, client.any());
    if (broker->serves(kafka::ApiKey::describe_backups)) return broker;
    return base::precondition(broker->peer().text() +
                              " takes no backups: it is Apache Kafka, or an older Moldau");
}

base::Result<kafka::DescribeBackupsResponse> describe_backups(KafkaClient& client, bool refresh) {
    ASSIGN_OR_RETURN(auto response,
                     client.call<kafka::DescribeBackupsResponse>(
                         broker_with_backups(client), kafka::DescribeBackupsRequest{refresh}));
    RETURN_IF_ERROR(check_error(response, "can't list the backups"));
    return response;
}

}  // namespace cli
