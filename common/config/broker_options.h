#pragma once
#include <string>
#include <string_view>

#include "common/base/options.h"

namespace config {

/// The option that drains a broker. It is dynamic only, and set for one broker at a time.
constexpr const char* kDrained = "broker.drained";
constexpr const char* kDeletedTopicRetention = "deleted.topic.retention.ms";
constexpr const char* kDeletedTopicMinFree = "deleted.topic.min.free.percent";

/// What may be set of a broker: Kafka's names, and a few of ours.
const base::OptionTable& broker_options();
/// Whether {host} and the like in a value of this broker option are filled in at start: fill_in().
bool takes_templates(std::string_view option);

/// Options of Kafka's brokers that change nothing here, and what values of theirs nobody misses a
/// feature with. Kafka's tools set most of them at run time.
const base::OptionTable& idle_options();
/// An option of broker_options() or idle_options(); nullptr: of neither.
const base::Option* find_broker_option(std::string_view name);

/// Keys of Kafka that are not options here.
struct Foreign {
    enum class Answer : uint8_t {
        unknown,  // not one of Kafka's either
        ignored,  // nothing is lost without it
        refused,  // leaving it out would change what the operator was promised
    };
    Answer answer = Answer::unknown;
    std::string why;
    std::string successor;  // the option that has taken its place, and takes precedence
    /// An option that the key is probably a misspelling of: it is refused at run time, and ignored
    /// at start, where earlier releases accepted all that begins like Kafka's options.
    std::string meant;
};
Foreign foreign_key(std::string_view name);

}  // namespace config
