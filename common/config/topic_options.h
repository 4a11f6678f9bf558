#pragma once
#include "common/base/options.h"

namespace config {

/// The values of confluent.key.subject.name.strategy and confluent.value.subject.name.strategy.
inline constexpr const char* topic_name_strategy =
    "io.confluent.kafka.serializers.subject.TopicNameStrategy";
inline constexpr const char* record_name_strategy =
    "io.confluent.kafka.serializers.subject.RecordNameStrategy";
inline constexpr const char* topic_record_name_strategy =
    "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy";

/// What may be set of a topic. Where a topic says nothing, the broker option that is named as the
/// first synonym holds (and through it the broker's own synonyms).
const base::OptionTable& topic_options();

}  // namespace config
