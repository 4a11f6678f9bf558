#pragma once
#include <librdkafka/rdkafka.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cli/client/access.h"
#include "cli/terminal/common.h"
#include "cli/terminal/record_text.h"
#include "common/base/status.h"

namespace cli {

template <auto destroy>
struct Destroy {
    template <class T>
    void operator()(T* object) const {
        destroy(object);
    }
};
using RdKafka = std::unique_ptr<rd_kafka_t, Destroy<rd_kafka_destroy>>;
using RdMessage = std::unique_ptr<rd_kafka_message_t, Destroy<rd_kafka_message_destroy>>;
using RdPartitions = std::unique_ptr<rd_kafka_topic_partition_list_t,
                                     Destroy<rd_kafka_topic_partition_list_destroy>>;
using RdTopic = std::unique_ptr<rd_kafka_topic_t, Destroy<rd_kafka_topic_destroy>>;
using RdHeaders = std::unique_ptr<rd_kafka_headers_t, Destroy<rd_kafka_headers_destroy>>;

/// librdkafka's configuration, set up for one client. Its own log lines are dropped: what matters
/// comes back as errors of messages and of polls.
class RdConfig {
  public:
    /// As the command's options say.
    explicit RdConfig(const Common& common);

    /// The first failure is kept, and told by `make`.
    RdConfig& set(const std::string& key, const std::string& value);
    rd_kafka_conf_t* raw() { return conf_.get(); }
    /// kInvalidArgument: librdkafka refuses an option.
    base::Result<RdKafka> make(rd_kafka_type_t type) &&;

  private:
    void secure(const Access& access);

    std::unique_ptr<rd_kafka_conf_t, Destroy<rd_kafka_conf_destroy>> conf_;
    ClientProperties overrides_;  // of -X, applied last
    base::Status failure_;
    std::string token_;  // of OAUTHBEARER, to begin with; empty: none
};

/// Appends a topic's partition, with an offset or RD_KAFKA_OFFSET_INVALID.
void rd_add(const RdPartitions& list, const std::pair<std::string, int32_t>& partition,
            int64_t offset);

/// Valid as long as `message` is.
RecordView rd_record(const rd_kafka_message_t& message);

/// "Local: Message timed out" and the like, as a status: kDeadlineExceeded for time-outs.
base::Status rd_failure(rd_kafka_resp_err_t error, const std::string& what);

}  // namespace cli
