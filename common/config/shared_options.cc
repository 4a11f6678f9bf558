#include "common/config/shared_options.h"

#include <set>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "common/base/contains.h"
#include "common/base/option_text.h"
#include "common/config/broker_options.h"
#include "common/config/no_dynamic_configs.h"
#include "common/config/view.h"

namespace config {

namespace {

constexpr SharedOption kSharedOptions[] = {
    {"audit.retention.bytes"},
    {"audit.retention.ms"},
    {"backup.retention.ms"},
    {"default.replication.factor"},
    {kDeletedTopicMinFree, SharedOption::Safer::smaller},
    {kDeletedTopicRetention},
    {"log.cleaner.delete.retention.ms"},
    {"log.cleaner.min.compaction.lag.ms"},
    {"log.cleanup.policy", SharedOption::Safer::common},
    {"log.retention.bytes"},
    {"log.retention.ms"},
    {"min.insync.replicas"},
    {"offsets.retention.minutes"},
    {"offsets.topic.replication.factor"},
    {"share.coordinator.state.topic.min.isr"},
    {"share.coordinator.state.topic.replication.factor"},
    {"transaction.state.log.min.isr"},
    {"transaction.state.log.replication.factor"},
    {"unclean.leader.election.enable", SharedOption::Safer::disabled},
    {"write.caching", SharedOption::Safer::disabled},
};

std::vector<std::string_view> name_and_synonyms(const SharedOption& option) {
    std::vector<std::string_view> names{option.name};
    for (const auto& synonym : broker_options().find(option.name)->synonyms)
        names.emplace_back(synonym.name);
    return names;
}

int64_t as_limit(const std::string& text) {
    int64_t number = 0;
    return absl::SimpleAtoi(text, &number) && number >= 0 ? number : INT64_MAX;
}

}  // namespace

std::string SharedOption::safer_value(const std::string& a, const std::string& b) const {
    if (safer == Safer::larger) return as_limit(a) >= as_limit(b) ? a : b;
    if (safer == Safer::smaller) return as_limit(a) <= as_limit(b) ? a : b;
    if (safer == Safer::disabled) return a == "false" ? a : b;
    auto items = base::split_list(a);
    const auto others = base::split_list(b);
    const auto removed =
        std::erase_if(items, [&](const auto& item) { return !base::contains(others, item); });
    return removed == 0 ? a : absl::StrJoin(items, ",");
}

Configs SharedOption::entries_in(const Configs& configs) const {
    Configs entries;
    for (const auto key : name_and_synonyms(*this)) {
        const auto found = configs.find(key);
        if (found == configs.end()) continue;
        const base::Option& option = *broker_options().find(key);
        if (parse(option, found->second).ok())
            entries.emplace(key, normalized(option, found->second));
    }
    return entries;
}

std::string SharedOption::value_of(const Configs& entries, const DynamicConfigs& cluster) const {
    const NoDynamicConfigs defaults(cluster);
    return ConfigView(defaults, base::BrokerId{-1}, entries).broker(name).value.value_or("");
}

std::span<const SharedOption> shared_options() { return kSharedOptions; }

bool is_shared(std::string_view name) {
    static const auto names = [] {
        std::set<std::string_view> all;
        for (const auto& option : kSharedOptions)
            for (const auto key : name_and_synonyms(option)) all.insert(key);
        return all;
    }();
    return names.contains(name);
}

Configs shared_entries(const Configs& configs) {
    Configs entries;
    for (const auto& option : kSharedOptions) entries.merge(option.entries_in(configs));
    return entries;
}

}  // namespace config
