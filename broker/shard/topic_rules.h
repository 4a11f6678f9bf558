#pragma once
#include <cstdint>
#include <memory>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "common/base/ids.h"
#include "common/config/view.h"
#include "common/kafka/records/validate.h"
#include "common/metadata/image.h"
#include "replication/partitions.h"

namespace broker {

/// How the subject of a key or value is derived from the topic and the schema's record name.
enum class SubjectStrategy : uint8_t { topic, record, topic_record };

/// The schema validation of a topic's keys, or of its values.
struct SchemaRule {
    bool enabled = false;
    bool strict = false;  // the data must also decode
    SubjectStrategy strategy = SubjectStrategy::topic;
    /// The whole subject, or the part before the record name.
    std::string subject;
};

struct SchemaRules {
    SchemaRule key;
    SchemaRule value;
};

/// The configs of a topic in the form in which the layers below act by them.
kafka::BatchRules batch_rules(const config::ConfigView&, const metadata::Topic&);
/// Null if the topic has no schema validation.
std::shared_ptr<const SchemaRules> schema_rules(const config::ConfigView&, const metadata::Topic&);
replication::Partitions::Settings partition_settings(const config::ConfigView&,
                                                     const metadata::Topic&);

/// The batch rules of the topics that are produced to, so that a produce looks up no config.
/// Of one shard; to be cleared with every new image.
class TopicRules {
  public:
    struct Rules {
        kafka::BatchRules batch;
        std::shared_ptr<const SchemaRules> schemas;
    };

    /// Valid until the next call.
    const Rules& of(const config::ConfigView& configs, const metadata::Topic& topic) {
        const auto known = rules_.find(topic.id);
        if (known != rules_.end()) return known->second;
        return rules_[topic.id] = {batch_rules(configs, topic), schema_rules(configs, topic)};
    }
    void clear() { rules_.clear(); }

  private:
    absl::flat_hash_map<base::TopicId, Rules> rules_;
};

}  // namespace broker
