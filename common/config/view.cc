#include "common/config/view.h"

#include <charconv>

#include "common/base/check.h"
#include "common/base/option_text.h"
#include "common/config/balancer_options.h"
#include "common/config/broker_options.h"
#include "common/config/group_options.h"
#include "common/config/min_isr.h"
#include "common/config/no_dynamic_configs.h"
#include "common/config/option_rules.h"
#include "common/config/shared_options.h"
#include "common/config/topic_options.h"

namespace config {

namespace {

const base::Option& known(const base::OptionTable& table, std::string_view name) {
    const base::Option* o = table.find(name);
    CHECK(o != nullptr) << "no such option: " << name;
    return *o;
}

/// The value in the unit of the option that asks; what can't grow so far stays at the end.
std::string scaled(const std::string& value, int64_t factor) {
    int64_t v = 0;
    auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), v);
    if (factor == 1 || error != std::errc{} || v < 0) return value;
    int64_t product = 0;
    return std::to_string(__builtin_mul_overflow(v, factor, &product) ? INT64_MAX : product);
}

/// How many of the option's units one of the synonym's is.
int64_t factor_of(const base::Option& option, const std::string& synonym) {
    for (const auto& s : option.synonyms) {
        if (s.name == synonym) return s.factor;
        for (const auto& further : known(broker_options(), s.name).synonyms)
            if (further.name == synonym) return s.factor * further.factor;
    }
    return 1;
}

/// What holds: the value, unless only another version can read it, as a later one that stored it
/// before a downgrade. Then it is what loses no records, or else the next in the order of
/// precedence. Nothing: no value.
std::optional<base::OptionValue> in_force(const ConfigEntry& e) {
    if (!e.value) return std::nullopt;
    if (auto own = parse(*e.option, *e.value); own.ok()) return *std::move(own);
    if (const auto value = safe_fallback(e.option->name)) return *parse(*e.option, *value);
    for (const auto& s : e.synonyms) {
        if (!s.value) continue;
        auto next = parse(*e.option, scaled(*s.value, factor_of(*e.option, s.name)));
        if (next.ok()) return *std::move(next);
    }
    return std::nullopt;
}

template <class T>
T typed(const ConfigEntry& e) {
    const auto value = in_force(e);
    CHECK(value.has_value()) << e.option->name << " has no value";
    const T* found = std::get_if<T>(&*value);
    CHECK(found != nullptr) << e.option->name << " is of another type";
    return *found;
}

const base::Option& known_broker_option(std::string_view name) {
    const base::Option* o = find_broker_option(name);
    CHECK(o != nullptr) << "no such option: " << name;
    return *o;
}

ConfigEntry broker_entry(const base::Option& o, auto chain) {
    ConfigEntry e;
    e.option = &o;
    e.read_only = o.scope == base::OptionScope::fixed;
    e.sensitive = o.type == base::OptionType::password;
    for (auto& found : chain) {
        if (!e.value) e.value = scaled(*found.synonym.value, found.factor);
        e.synonyms.push_back(std::move(found.synonym));
    }
    if (!e.synonyms.empty()) e.source = e.synonyms.front().source;
    if (e.sensitive) {
        e.value.reset();
        for (auto& s : e.synonyms) s.value.reset();
    }
    return e;
}

const DynamicConfigs& no_dynamic_configs() {
    static const NoDynamicConfigs none;
    return none;
}

}  // namespace

ConfigView::ConfigView(const Configs& static_configs)
    : ConfigView(no_dynamic_configs(), base::BrokerId{-1}, static_configs) {}

struct ConfigView::Found {
    ConfigEntry::Synonym synonym;
    int64_t factor;
};

/// All values of a broker option and of those that stand in for it, by precedence: first who set it
/// (this broker, all brokers, the file, nobody), then the order of names.
std::vector<ConfigView::Found> ConfigView::chain(const base::Option& option, int64_t factor,
                                                 bool inherited) const {
    struct Name {
        const base::Option* option;
        int64_t factor;
    };
    std::vector<Name> names{{&option, factor}};
    for (const auto& s : option.synonyms)
        names.push_back({&known(broker_options(), s.name), factor * s.factor});

    std::vector<Found> out;
    auto add = [&](const Configs& configs, ConfigSource source) {
        for (const auto& n : names)
            if (auto it = configs.find(n.option->name); it != configs.end())
                out.push_back({{it->first, normalized(*n.option, it->second), source}, n.factor});
    };
    const SharedConfigs* shared = dynamic_.shared_configs();
    if (shared != nullptr && !is_shared(option.name)) shared = nullptr;
    add(shared && inherited ? shared->overrides : dynamic_.broker_configs(broker_),
        ConfigSource::dynamic_broker);
    add(dynamic_.cluster_configs(), ConfigSource::dynamic_default_broker);
    add(shared ? shared->files : static_, ConfigSource::static_broker);
    for (const auto& n : names)
        if (auto value = default_of(*n.option))
            out.push_back({{n.option->name, *value, ConfigSource::fallback}, n.factor});
    return out;
}

std::optional<std::string> ConfigView::default_of(const base::Option& option) const {
    if (dynamic_.broker_count() >= 3) {
        if (option.name == "min.insync.replicas") return "2";
        if (option.name == "default.replication.factor") return "3";
    }
    if (option.name == balancer_enable && !dynamic_.balances_by_default()) return "false";
    if (option.name == kDeletedTopicRetention && !dynamic_.keeps_deleted_topics_by_default())
        return "0";
    return option.fallback;
}

ConfigEntry ConfigView::topic(std::string_view topic, std::string_view option) const {
    return this->topic(dynamic_.topic_configs(topic), option);
}

ConfigEntry ConfigView::topic(const Configs& own, std::string_view option) const {
    return entry(known(topic_options(), option), own, ConfigSource::dynamic_topic);
}

ConfigEntry ConfigView::group(std::string_view group, std::string_view option) const {
    return entry(known(group_options(), option), dynamic_.group_configs(group),
                 ConfigSource::dynamic_group);
}

ConfigEntry ConfigView::entry(const base::Option& o, const Configs& own,
                              ConfigSource of_own) const {
    ConfigEntry e;
    e.option = &o;
    if (auto it = own.find(o.name); it != own.end()) {
        e.value = normalized(o, it->second);
        e.synonyms.push_back({o.name, e.value, of_own});
    }
    if (o.synonyms.empty()) {
        if (!e.value) e.value = o.fallback;
        e.synonyms.push_back({o.name, o.fallback, ConfigSource::fallback});
    }
    for (const auto& s : o.synonyms) {
        for (auto& found : chain(known(broker_options(), s.name), s.factor, true)) {
            if (!e.value) e.value = scaled(*found.synonym.value, found.factor);
            e.synonyms.push_back(std::move(found.synonym));
        }
    }
    e.source = e.synonyms.front().source;
    return e;
}

ConfigEntry ConfigView::broker(std::string_view option) const {
    const base::Option& o = known_broker_option(option);
    return broker_entry(o, chain(o, 1, false));
}

std::vector<ConfigEntry> ConfigView::all_topic(std::string_view topic) const {
    return all_topic(dynamic_.topic_configs(topic));
}

std::vector<ConfigEntry> ConfigView::all_topic(const Configs& own) const {
    std::vector<ConfigEntry> out;
    for (const auto& o : topic_options().all()) {
        auto e = topic(own, o.name);
        if (e.value) out.push_back(std::move(e));
    }
    return out;
}

std::vector<ConfigEntry> ConfigView::all_broker() const {
    std::vector<ConfigEntry> out;
    for (const auto& o : broker_options().all()) out.push_back(broker(o.name));
    // Those without a place here are shown once somebody has set them.
    for (const auto& o : idle_options().all())
        if (dynamic_.broker_configs(broker_).contains(o.name) ||
            dynamic_.cluster_configs().contains(o.name))
            out.push_back(broker(o.name));
    return out;
}

std::vector<ConfigEntry> ConfigView::all_cluster_wide() const {
    std::vector<ConfigEntry> out;
    for (const auto& [name, value] : dynamic_.cluster_configs()) {
        const base::Option* o = find_broker_option(name);
        if (!o) continue;
        ConfigEntry e;
        e.option = o;
        e.source = ConfigSource::dynamic_default_broker;
        e.sensitive = o->type == base::OptionType::password;
        if (!e.sensitive) e.value = normalized(*o, value);
        e.synonyms.push_back({name, e.value, e.source});
        out.push_back(std::move(e));
    }
    return out;
}

std::vector<ConfigEntry> ConfigView::all_group(std::string_view group) const {
    std::vector<ConfigEntry> out;
    for (const auto& o : group_options().all()) {
        auto e = this->group(group, o.name);
        if (e.value) out.push_back(std::move(e));
    }
    return out;
}

bool ConfigView::topic_bool(std::string_view t, std::string_view o) const {
    return typed<bool>(topic(t, o));
}
int64_t ConfigView::topic_int(std::string_view t, std::string_view o) const {
    return typed<int64_t>(topic(t, o));
}
double ConfigView::topic_double(std::string_view t, std::string_view o) const {
    return typed<double>(topic(t, o));
}
std::string ConfigView::topic_string(std::string_view t, std::string_view o) const {
    return typed<std::string>(topic(t, o));
}
std::vector<std::string> ConfigView::topic_list(std::string_view t, std::string_view o) const {
    return typed<std::vector<std::string>>(topic(t, o));
}
bool ConfigView::group_bool(std::string_view g, std::string_view o) const {
    return typed<bool>(group(g, o));
}
int64_t ConfigView::group_int(std::string_view g, std::string_view o) const {
    return typed<int64_t>(group(g, o));
}
std::string ConfigView::group_string(std::string_view g, std::string_view o) const {
    return typed<std::string>(group(g, o));
}
// Of a shared option, broker() shows this broker's own dynamic value; these return the cluster's.
bool ConfigView::broker_bool(std::string_view option) const {
    const base::Option& o = known_broker_option(option);
    return typed<bool>(broker_entry(o, chain(o, 1, true)));
}
int64_t ConfigView::broker_int(std::string_view option) const {
    const base::Option& o = known_broker_option(option);
    return typed<int64_t>(broker_entry(o, chain(o, 1, true)));
}
double ConfigView::broker_double(std::string_view o) const { return typed<double>(broker(o)); }
std::string ConfigView::broker_string(std::string_view o) const {
    auto e = broker(o);
    return e.value ? typed<std::string>(e) : std::string();
}
std::vector<std::string> ConfigView::broker_list(std::string_view o) const {
    auto e = broker(o);
    return e.value ? typed<std::vector<std::string>>(e) : std::vector<std::string>();
}

bool ConfigView::broker_set(std::string_view option) const {
    return broker(option).source != ConfigSource::fallback;
}

int min_isr(const ConfigView& view, std::string_view topic, size_t replicas) {
    return static_cast<int>(
        min_isr_in_force(view.topic_int(topic, "min.insync.replicas"), replicas));
}

}  // namespace config
