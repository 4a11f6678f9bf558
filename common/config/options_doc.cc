#include "common/config/options_doc.h"

#include "absl/strings/str_join.h"
#include "common/config/broker_options.h"
#include "common/config/group_options.h"
#include "common/config/option_rules.h"
#include "common/config/security_options.h"
#include "common/config/topic_options.h"

namespace config {

namespace {

using base::Option;
using base::OptionType;

std::string range(const Option& o) {
    if (!o.choices.empty()) return absl::StrJoin(o.choices, ", ");
    bool integer =
        o.type == OptionType::int16 || o.type == OptionType::int32 || o.type == OptionType::int64;
    if (o.type == OptionType::float64) return o.most_double == 1 ? "0 to 1" : "";
    if (!integer) return "";
    bool floor = o.least != INT64_MIN, ceiling = o.most != INT64_MAX;
    std::string out;
    if (floor && ceiling) out = std::to_string(o.least) + " to " + std::to_string(o.most);
    else if (floor) out = "at least " + std::to_string(o.least);
    if (o.without_zero) out += out.empty() ? "not 0" : ", not 0";
    return out;
}

std::string scope(const Option& o) {
    if (is_fixed_at_start(o.name)) return "at start";
    switch (o.scope) {
        case base::OptionScope::fixed:
            return "at start";
        case base::OptionScope::broker:
            return "at run time, for one broker";
        case base::OptionScope::cluster:
            return "at run time, for one broker or all";
        case base::OptionScope::topic:
            return "at run time, for each topic";
        case base::OptionScope::group:
            return "at run time, for each group";
    }
    return "";
}

std::string fallback(const Option& o) {
    std::string out = !o.fallback           ? "none"
                      : o.fallback->empty() ? "empty"
                                            : "`" + *o.fallback + "`";
    for (const auto& s : o.synonyms) {
        out += "; `" + s.name + "`";
        if (s.factor != 1) out += " × " + std::to_string(s.factor);
        out += ", where that is set";
    }
    return out;
}

void list_idle_options(std::string& out) {
    out +=
        "## Kafka's options without effect\n\nKafka's tools also set the following broker options "
        "at run time. They are accepted and shown so\nthat the tools work, but have no "
        "effect.\n\n| Option | Because |\n|---|---|\n";
    for (const auto& o : idle_options().all()) {
        if (o.scope == base::OptionScope::fixed) continue;
        out += "| `" + o.name + "` | " + o.no_effect;
        if (const auto rule = unsupported_feature(o.name))
            out += "; only " +
                   (rule->neutral_value.empty() ? "no value" : "`" + rule->neutral_value + "`") +
                   " is accepted";
        out += " |\n";
    }
}

void describe(std::string& out, const Option& o) {
    const auto text = text_of(o);
    out += "### `" + o.name + "`\n\n" + o.doc + "\n\n";
    out += "- Type: " + text.type + "\n- Default: " + text.fallback;
    if (o.scope != base::OptionScope::topic && o.scope != base::OptionScope::group)
        out += "\n- Set: " + text.set;
    for (const auto& remark : text.remarks) out += "\n- " + remark;
    out += "\n\n";
}

}  // namespace

OptionText text_of(const Option& o) {
    OptionText out{std::string(name(o.type)), fallback(o), scope(o), {}};
    if (const auto r = range(o); !r.empty()) out.type += " (" + r + ")";
    if (o.scope != base::OptionScope::topic && takes_templates(o.name))
        out.remarks.emplace_back("May hold `{ordinal}`, `{pod}`, `{host}`, `{31090+ordinal}`.");
    if (o.scope != base::OptionScope::topic && per_listener(o.name) && !per_mechanism(o.name) &&
        o.no_effect.empty())
        out.remarks.push_back("A listener may have its own: `listener.name.NAME." + o.name + "`.");
    if (o.ours) out.remarks.emplace_back("Moldau's own: Kafka has no such option.");
    if (is_fixed_at_start(o.name))
        out.remarks.emplace_back(
            "Accepted at run time too, but a broker uses the value from its start.");
    if (const auto rule = unsupported_feature(o.name))
        out.remarks.push_back("Only `" + rule->neutral_value + "` is accepted: " + rule->why + ".");
    else if (!o.no_effect.empty())
        out.remarks.push_back("Accepted, but without effect: " + o.no_effect + ".");
    return out;
}

std::string options_markdown() {
    std::string out =
        "# Options\n\nGenerated from the option tables by `moldau config docs`; a test compares "
        "them. Names and\nmeanings are Kafka's where Kafka has the option.\n\nA broker reads its "
        "options at start. Later sources take precedence: the default,\n`server.properties`, the "
        "environment (`KAFKA_LOG_DIRS` or `MOLDAU_LOG_DIRS` for `log.dirs`;\n`__` stands for `_`, "
        "`___` for `-`), `--set key=value`. Dynamic configs take precedence\nover all of these: a "
        "broker's own first, then the cluster's. An unknown name is rejected.\n\nA stored value "
        "that this version can't parse, as after a downgrade, is logged and shown\nunchanged. The "
        "next source in that order applies instead, except that with an "
        "unreadable\n`retention.ms`, `retention.bytes` or `cleanup.policy` a topic keeps its "
        "records.\n\nSome options accept placeholders, so that all nodes can share one "
        "configuration: `{host}` is\nthe host name, `{pod}` the name without its domain, "
        "`{ordinal}` the number at its end (2 for\n`moldau-2`), and `{31090+ordinal}` a sum with "
        "that number.\n\n## Topic options\n\n";
    for (const auto& o : topic_options().all()) describe(out, o);
    out += "## Broker options\n\n";
    for (const auto& o : broker_options().all()) describe(out, o);
    out += "## Group options\n\n";
    for (const auto& o : group_options().all()) describe(out, o);
    list_idle_options(out);
    return out;
}

}  // namespace config
