#include "common/config/migration.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>

#include "common/base/contains.h"
#include "common/config/broker_options.h"
#include "common/config/listener_key.h"
#include "common/config/listeners.h"
#include "common/config/option_rules.h"
#include "common/config/problems.h"
#include "common/config/property_text.h"
#include "common/config/security_options.h"
#include "common/config/value_mistakes.h"

namespace config {

namespace {

using Fate = MigratedKey::Fate;

constexpr const char* kLogDirs = "/var/lib/moldau";

struct Row {
    MigratedKey out;
    std::string value;  // the new one; none of what Kafka alone knows, which may be a secret
    bool secret = false;
};

/// What a line is judged beside.
struct Others {
    std::map<std::string, int> lines;                    // the last one of each key
    std::vector<std::string> listeners;                  // the names that there are
    std::vector<std::string> controllers{"CONTROLLER"};  // those of controllers among them
};

Others others_of(const std::vector<Property>& properties) {
    Others out;
    for (const auto& p : properties) {
        out.lines[p.key] = p.line;
        if (p.key == "controller.listener.names") out.controllers = listener_names(p.value);
        if (p.key == "listeners" || p.key == kProtocols)
            std::ranges::move(listener_names(p.value), std::back_inserter(out.listeners));
    }
    out.listeners.insert(out.listeners.end(), out.controllers.begin(), out.controllers.end());
    return out;
}

/// What the key sets, maybe of one listener; nothing if there is no such listener.
std::optional<ListenerKey> taken_apart(const std::string& key, const Others& others) {
    if (!key.starts_with(kListenerPrefix)) return ListenerKey{"", "", key};
    const auto parsed = parse_listener_key(key, others.listeners);
    return parsed.ok() ? std::optional(*parsed) : std::nullopt;
}

/// listener.security.protocol.map with TLS instead of SASL where controllers listen; nothing: it
/// has no SASL there.
std::optional<std::string> without_sasl(const std::string& protocols, const Others& others) {
    std::string out;
    bool changed = false;
    for (const auto& one : base::split_list(protocols)) {
        const auto name = listener_names(one).front();
        const bool logs_in =
            base::contains(others.controllers, name) && one.find(":SASL_") != std::string::npos;
        changed = changed || logs_in;
        out += (out.empty() ? "" : ",") + (logs_in ? name + ":SSL" : one);
    }
    return changed ? std::optional(out) : std::nullopt;
}

/// What becomes of a key, by itself and beside the one that has replaced it.
Row judge(const Property& p, const Others& others) {
    const auto row = [&](Fate fate, std::string why, std::string value = {}) {
        return Row{{p.key, p.line, fate, std::move(why)}, std::move(value)};
    };
    if (p.key == "log.dirs" || p.key == "log.dir")
        return row(Fate::changed,
                   "to " + std::string(kLogDirs) +
                       ": Kafka's files can't be read. Name an empty directory on each disk",
                   kLogDirs);
    if (p.key == "metadata.log.dir")
        return row(Fate::ignored, "Kafka's files can't be read; the first of log.dirs has it");
    if (p.key == kProtocols)
        if (const auto map = without_sasl(p.value, others))
            return row(Fate::changed, "to " + *map + ": nodes prove themselves by certificates",
                       *map);
    const auto key = taken_apart(p.key, others);
    if (!key)
        return {{p.key, p.line, Fate::used, ""}, p.value, true};  // check_together() refuses it
    const auto& name = key->option;
    if (per_mechanism(name) && !applies_to_mechanism(name, key->mechanism))
        return row(Fate::ignored, kNeedsMechanismPrefix);
    if (const auto* option = broker_options().find(name)) {
        if (!option->no_effect.empty()) return row(Fate::ignored, option->no_effect);
        const auto parsed = parse(*option, p.value);
        auto known =
            row(parsed.ok() ? Fate::used : Fate::refused, base::message(parsed.status()), p.value);
        known.secret = option->type == base::OptionType::password;
        return known;
    }
    const auto foreign = foreign_key(name);
    if (others.lines.contains(foreign.successor))
        return row(Fate::ignored, foreign.successor + " takes precedence");
    if (const auto* idle = idle_options().find(name); idle && check_value(*idle, p.value).ok())
        return row(Fate::ignored, idle->no_effect);
    if (foreign.answer == Foreign::Answer::ignored || !foreign.meant.empty())
        return row(Fate::ignored, foreign.why);
    if (foreign.answer == Foreign::Answer::refused) return row(Fate::refused, foreign.why);
    const auto nearest = broker_options().nearest(name);
    if (!nearest.empty())
        return row(Fate::refused, "there is no such option; did you mean " + nearest + "?");
    auto unknown = row(Fate::refused, "there is no such option; leave it out");
    unknown.out.key = printable_key(p.key);
    return unknown;
}

std::vector<Row> judge_all(const std::vector<Property>& properties) {
    const Others others = others_of(properties);
    std::vector<Row> out;
    for (const auto& p : properties) {
        const int last = others.lines.at(p.key);
        if (last == p.line) out.push_back(judge(p, others));
        else
            out.push_back(
                {{p.key, p.line, Fate::ignored, "line " + std::to_string(last) + " sets it again"},
                 ""});
    }
    return out;
}

bool kept(const Row& row) { return row.out.fate == Fate::used || row.out.fate == Fate::changed; }

/// Whether what is kept goes together, as a start would find it.
void check_together(std::vector<Row>& rows, std::vector<std::string>& to_do) {
    ConfigSources sources;
    for (const auto& row : rows)
        if (kept(row)) sources.set.emplace_back(row.out.key, row.value);
    for (const auto& problem : config_problems(sources)) {
        const auto at = std::ranges::find_if(
            rows, [&](const Row& row) { return problem.from == "--set " + row.out.key; });
        if (at == rows.end()) {
            to_do.push_back(problem.what);
            continue;
        }
        at->out.fate = Fate::refused;
        at->out.why = problem.what;
    }
}

/// A cluster of several that found each other by ZooKeeper, or by controllers that chose each
/// other.
bool lacks_controllers(const std::vector<Property>& properties) {
    const auto is = [&](const char* key, auto condition) {
        return std::ranges::any_of(
            properties, [&](const Property& p) { return p.key == key && condition(p.value); });
    };
    const auto set = [](const std::string&) { return true; };
    const auto several = [](const std::string& v) { return base::split_list(v).size() > 1; };
    return !is("controller.quorum.voters", set) &&
           (is("zookeeper.connect", set) || is("controller.quorum.bootstrap.servers", several));
}

std::string file_of(const std::vector<Row>& rows, const std::vector<std::string>& to_do,
                    bool with_secrets) {
    std::string out = "# From a Kafka broker's configuration, by `moldau config migrate`.\n";
    const auto comment = [&](std::string text) {
        std::ranges::replace_if(
            text, [](char c) { return c == '\n' || c == '\r'; }, ' ');
        out += "# " + text + "\n";
    };
    for (const auto& what : to_do) comment("TO DO: " + what);
    for (const auto& [key, value, secret] : rows) {
        if (key.fate == Fate::ignored) continue;
        if (key.fate == Fate::refused) comment("REFUSED: " + key.why);
        out += property_line(key.key, secret && !with_secrets ? "(hidden)" : value);
    }
    return out;
}

}  // namespace

base::Result<Migration> migrate(std::string_view text) {
    ASSIGN_OR_RETURN(const auto properties, parse_properties(text));
    auto rows = judge_all(properties);
    Migration out;
    check_together(rows, out.to_do);
    if (out.to_do.empty() && lacks_controllers(properties))
        out.to_do.emplace_back(
            "unless this broker was alone, name three of them as controllers, by node.id and the "
            "same on all: controller.quorum.voters=0@HOST:19092,1@HOST:19092,2@HOST:19092");
    out.text = file_of(rows, out.to_do, true);
    out.shown = file_of(rows, out.to_do, false);
    for (auto& row : rows) out.keys.push_back(std::move(row.out));
    return out;
}

}  // namespace config
