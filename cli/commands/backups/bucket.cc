// bucket claim.
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/client/kafka_client.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/prompt.h"
#include "common/kafka/messages/backups.h"

namespace cli {
namespace {

struct BucketClaim {
    Common common;
    int32_t broker = 0;
    bool yes = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(Connection* const connection, client.broker(broker));
        const std::string name = "broker " + std::to_string(broker);
        if (!connection->serves(kafka::ApiKey::claim_bucket))
            return base::precondition(name + " is Apache Kafka, or an older Moldau");
        if (!yes) {
            print_warning("the bucket.url and the first key of " + name +
                          " become the cluster's, and brokers with others stop writing. Check that "
                          "its folder is mounted and its key is the one that you keep: objects of "
                          "another key stay unreadable");
            RETURN_IF_ERROR(confirm_warnings("Claim them?"));
            client.set_deadline(common.deadline());
        }
        ASSIGN_OR_RETURN(const auto response, client.call<kafka::ClaimBucketResponse>(
                                                  connection, kafka::ClaimBucketRequest{broker}));
        if (response.error_code == kafka::ErrorCode::invalid_config)
            return base::precondition("can't claim the bucket: " +
                                      response.error_message.value_or(""));
        RETURN_IF_ERROR(check_error(response, "can't claim the bucket"));
        if (common.format == Format::json) print_json({{"broker", broker}, {"claimed", true}});
        else std::printf("the cluster uses the bucket and the key of %s\n", name.c_str());
        return base::ok();
    }
};

}  // namespace

void add_bucket(CLI::App& app, Chosen& chosen) {
    CLI::App* group =
        add_command_group(app, "bucket", "Change the bucket or the key that the cluster knows");
    auto [claim, options] =
        add_client_command<BucketClaim>(*group, chosen, "claim",
                                        "Make a broker's bucket and key the cluster's, and write "
                                        "moldau-bucket.properties if it is missing");
    claim->add_option("BROKER", options->broker, "Its id")->required()->check(at_least(0));
    claim->add_flag("-y,--yes", options->yes, "Don't ask for confirmation");
}

}  // namespace cli
