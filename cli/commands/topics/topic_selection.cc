#include "cli/commands/topics/topic_selection.h"

#include <algorithm>

#include "cli/records/filter.h"

namespace cli {
namespace {

base::Status reject_patterns(const std::vector<std::string>& names) {
    for (const std::string& name : names)
        if (name.find_first_of("*?+|^[(") != std::string::npos)
            return base::precondition("'" + name +
                                      "' is not a valid topic name\nFor a regular expression, such "
                                      "as 'orders.*', add --regex.");
    return base::ok();
}

}  // namespace

CLI::Option* TopicSelection::add_options(CLI::App& command) {
    command.add_flag("-r,--regex", are_patterns,
                     "Each TOPIC is a regular expression for whole names");
    return command.add_option("TOPIC", names, "Names");
}

base::Result<std::vector<Topic>> TopicSelection::find(KafkaClient& client,
                                                      bool match_internal) const {
    if (!are_patterns) {
        RETURN_IF_ERROR(reject_patterns(names));
        return find_topics(client, names);
    }
    ASSIGN_OR_RETURN(auto all, client.retry([&] { return client.metadata(std::nullopt); }));
    std::ranges::sort(all.topics, {}, &Topic::name);
    return matching_topics(std::move(all.topics), names, match_internal);
}

base::Result<std::vector<std::string>> TopicSelection::expand(KafkaClient& client) const {
    if (!are_patterns) {
        RETURN_IF_ERROR(reject_patterns(names));
        return names;
    }
    ASSIGN_OR_RETURN(const auto topics, find(client));
    std::vector<std::string> out;
    for (const Topic& topic : topics) out.push_back(topic.name.value_or(""));
    return out;
}

}  // namespace cli
