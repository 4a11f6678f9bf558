#include <algorithm>
#include <charconv>
#include <set>

#include "absl/strings/str_join.h"
#include "cli/lab/scenario/fault_action.h"
#include "cli/lab/scenario/scenario.h"
#include "cli/lab/scenario/vocabulary.h"
#include "cli/lab/scenario/words.h"
#include "common/base/text_file.h"
#include "common/kafka/fault_rule.h"

namespace lab {
namespace {

constexpr double seconds_per_day = 24 * 3600;
constexpr double default_wait_seconds = 60;

bool is_time(Measure m) {
    return m == Measure::gap || m == Measure::latency || m == Measure::recovery;
}

base::Result<uint64_t> parse_number(Words& words, std::string_view what, uint64_t min,
                                    uint64_t max) {
    const std::string range = std::to_string(min) + " to " + std::to_string(max);
    if (words.empty())
        return base::invalid("after `" + words.taken() + "` a number is missing, from " + range);
    const std::string word = words.take();
    uint64_t value = 0;
    const auto [stop, error] = std::from_chars(word.data(), word.data() + word.size(), value);
    if (error != std::errc{} || stop != word.data() + word.size() || value < min || value > max)
        return base::invalid("`" + word + "` is no number of " + std::string(what) + " from " +
                             range);
    return value;
}

base::Result<double> parse_seconds(Words& words, int max_days = 7) {
    if (words.empty())
        return base::invalid("after `" + words.taken() +
                             "` a time is missing, such as 500ms, 10s or 2m");
    const auto value = words.take_seconds();
    if (!value)
        return base::invalid("`" + words.take() + "` is no time; write it as 500ms, 10s or 2m");
    if (*value > max_days * seconds_per_day)
        return base::invalid("the time is longer than " + std::to_string(max_days) + " days");
    return *value;
}

/// "80 MB"
base::Result<int> parse_megabytes(Words& words) {
    constexpr uint64_t max_megabytes = 1000;  // librdkafka's queue holds no more
    ASSIGN_OR_RETURN(const uint64_t value, parse_number(words, "megabytes", 1, max_megabytes));
    if (!words.take("mb")) return base::invalid(words.unknown("unit", {"mb"}));
    return static_cast<int>(value);
}

/// "to 4 MB/s" or "to 100 kB/s", in bytes per second.
base::Result<int> parse_bandwidth(Words& words) {
    if (!words.take("to")) return base::invalid(words.unknown("bandwidth", {"to 4 MB/s"}));
    ASSIGN_OR_RETURN(const uint64_t value, parse_number(words, "kB/s or MB/s", 1, 1000));
    const auto* unit = words.take_one(bandwidth_units);
    if (unit == nullptr) return base::invalid(words.unknown("unit", texts(bandwidth_units)));
    return static_cast<int>(value) * unit->value;
}

/// "over 1500 bytes"
base::Result<int> parse_packet_size(Words& words) {
    constexpr uint64_t min_bytes = 100;  // TCP's own packets must pass
    constexpr uint64_t max_bytes = 65'000;
    if (!words.take("over")) return base::invalid(words.unknown("size", {"over 1500 bytes"}));
    ASSIGN_OR_RETURN(const uint64_t value, parse_number(words, "bytes", min_bytes, max_bytes));
    if (!words.take("bytes")) return base::invalid(words.unknown("unit", {"bytes"}));
    return static_cast<int>(value);
}

/// "1.5s" or "1.5s every 2s, 10 times", after the word "for".
base::Result<Rhythm> parse_rhythm(Words& words) {
    constexpr uint64_t max_rounds = 10'000;
    Rhythm out;
    ASSIGN_OR_RETURN(out.fault_seconds, parse_seconds(words));
    if (!words.take("every")) return out;
    ASSIGN_OR_RETURN(out.period_seconds, parse_seconds(words));
    if (out.fault_seconds == 0 || out.fault_seconds >= out.period_seconds)
        return base::invalid(
            "the fault must last for a part of its period, as in `for 1.5s every 2s, 10 times`");
    ASSIGN_OR_RETURN(out.rounds, parse_number(words, "times", 1, max_rounds));
    if (!words.take("times")) return base::invalid(words.unknown("unit", {"times"}));
    return out;
}

/// "with KEY=VALUE"
base::Result<std::string> parse_option(Words& words) {
    const std::string key = words.take("with") && !words.empty() ? words.take() : "";
    if (key.empty() || !words.take("=") || words.empty())
        return base::invalid("name the option, as in `with log.retention.ms=1000`");
    return key + "=" + words.take();
}

/// Fails unless the line has ended.
base::Status expect_end(Words& words) {
    if (words.empty()) return base::ok();
    const std::string before = words.taken();
    return base::invalid("`" + words.take() + "` is unexpected: the line can end after `" + before +
                         "`");
}

/// "3 to 5"
base::Result<BrokerSelector> parse_broker_range(Words& words) {
    ASSIGN_OR_RETURN(const uint64_t first, parse_number(words, "a broker", 0, INT32_MAX));
    if (!words.take("to")) return base::invalid(words.unknown("last broker", {"to 5"}));
    ASSIGN_OR_RETURN(const uint64_t last, parse_number(words, "a broker", first, INT32_MAX));
    return BrokerSelector{.kind = BrokerSelector::Kind::broker,
                          .id = static_cast<int32_t>(first),
                          .last_id = static_cast<int32_t>(last)};
}

base::Result<BrokerSelector> parse_selector(Words& words) {
    if (words.take("brokers")) return parse_broker_range(words);
    const auto* kind = words.take_one(selector_kinds);
    if (kind == nullptr) return base::invalid(words.unknown("broker", texts(selector_kinds)));
    BrokerSelector out{.kind = kind->value};
    if (out.kind == BrokerSelector::Kind::broker) {
        ASSIGN_OR_RETURN(out.id, parse_number(words, "a broker", 0, INT32_MAX));
        out.last_id = out.id;
    } else if (out.kind == BrokerSelector::Kind::zone ||
               (out.kind == BrokerSelector::Kind::leader && words.take("of"))) {
        if (words.empty())
            return base::invalid("after `" + words.taken() + "` a name is missing, such as " +
                                 (out.kind == BrokerSelector::Kind::zone ? "b" : "lab-0"));
        out.name = words.take();
    }
    return out;
}

class Parser {
  public:
    Parser(std::string_view name, std::string text, Scenario defaults) : out_(std::move(defaults)) {
        out_.name = name;
        out_.text = std::move(text);
    }

    base::Result<Scenario> run() &&;

  private:
    base::Status line(std::string_view text);
    base::Status statement(Words& words);
    base::Status command(std::string_view text);
    base::Status acks_setting(Words& words);
    base::Status setting(Words& words, const Phrase<Setting>& phrase);
    base::Status broker_option();
    base::Status aimed_fault();
    base::Status check_first_use(std::string_view setting);
    base::Status instruction(Words& words, Instruction one);
    base::Status details(Words& words, Instruction& to) const;
    base::Status check_resize(const Instruction&) const;
    base::Status check_failover() const;
    base::Status check_restore() const;
    base::Status expectation(Words& words);
    base::Status reconcile_settings();

    Scenario out_;
    std::string text_;                     // the current line
    std::set<std::string> seen_settings_;  // the settings seen so far
};

std::string_view trimmed(std::string_view text) {
    const size_t first = text.find_first_not_of(" \t\v\f");
    if (first == std::string_view::npos) return {};
    return text.substr(first, text.find_last_not_of(" \t\v\f") + 1 - first);
}

/// Returns where the comment starts. In an option's value, # starts one only after whitespace.
size_t comment_start(std::string_view text) {
    size_t hash = text.find('#');
    if (!Words(text).take("option")) return hash;
    while (hash != std::string_view::npos && hash > 0 && text[hash - 1] != ' ' &&
           text[hash - 1] != '\t')
        hash = text.find('#', hash + 1);
    return hash;
}

base::Status Parser::line(std::string_view text) {
    if (Words(text).take("with")) return command(text);
    const std::string_view before = trimmed(text.substr(0, comment_start(text)));
    if (before.empty()) return base::ok();
    Words words(before);
    text_ = before;
    std::ranges::replace(text_, '\t', ' ');
    return statement(words);
}

base::Status Parser::statement(Words& words) {
    if (words.take("expect")) return expectation(words);
    if (words.take("acks")) return acks_setting(words);
    if (const auto* phrase = words.take_one(settings)) return setting(words, *phrase);
    if (words.take("option")) return broker_option();
    if (words.take("aim")) return aimed_fault();
    if (const auto* phrase = words.take_one(switches)) {
        RETURN_IF_ERROR(check_first_use(phrase->text));
        out_.*phrase->value = true;
        return expect_end(words);
    }
    // Before the verbs, as some begin with `remove`.
    if (const auto* damage = words.take_one(damages))
        return instruction(words, {.verb = Verb::damage_disk, .damage = damage->value});
    if (const auto* verb = words.take_one(verbs)) return instruction(words, {.verb = verb->verb});
    return base::invalid(words.unknown("step", line_starts(out_.instructions.empty())));
}

/// The rest of the line is a verbatim shell command.
base::Status Parser::command(std::string_view text) {
    const size_t colon = text.find(':');
    Words words(text.substr(0, colon));
    words.take("with");
    const auto* action = words.take_one(actions);
    if (action == nullptr) return base::invalid(words.unknown("deed", texts(actions)));
    RETURN_IF_ERROR(expect_end(words));
    const std::string name(action->text);
    const std::string_view rest =
        colon == std::string_view::npos ? "" : trimmed(text.substr(colon + 1));
    if (rest.empty()) return base::invalid("say how: `with " + name + ": COMMAND`");
    RETURN_IF_ERROR(check_first_use("with " + name));
    out_.commands.emplace(name, rest);
    return base::ok();
}

/// A setting applies to the whole run, so it must appear once, before the first step.
base::Status Parser::check_first_use(std::string_view setting) {
    const std::string name(setting);
    if (!out_.instructions.empty())
        return base::invalid("`" + name + "` is for the whole run: say it before the first step");
    if (!seen_settings_.insert(name).second) return base::invalid("`" + name + "` was said before");
    return base::ok();
}

base::Status Parser::acks_setting(Words& words) {
    RETURN_IF_ERROR(check_first_use("acks"));
    const auto* kind = words.take_one(acks);
    if (kind == nullptr) return base::invalid(words.unknown("kind of acks", texts(acks)));
    out_.acks_all = kind->value;
    return expect_end(words);
}

base::Status Parser::setting(Words& words, const Phrase<Setting>& phrase) {
    RETURN_IF_ERROR(check_first_use(phrase.text));
    ASSIGN_OR_RETURN(const uint64_t value,
                     parse_number(words, phrase.text, 1, static_cast<uint64_t>(phrase.value.max)));
    out_.*phrase.value.member = static_cast<int>(value);
    if (!seen_settings_.contains("voters")) out_.voters = out_.brokers;
    return expect_end(words);
}

/// "option KEY=VALUE"
base::Status Parser::broker_option() {
    const std::string_view pair = trimmed(std::string_view(text_).substr(sizeof "option" - 1));
    const size_t equals = pair.find('=');
    if (equals == 0 || equals == std::string_view::npos)
        return base::invalid("say which: `option KEY=VALUE`");
    if (!out_.instructions.empty())
        return base::invalid("`option` is for the whole run: say it before the first step");
    out_.options.emplace_back(pair);
    return base::ok();
}

/// "aim RULE"
base::Status Parser::aimed_fault() {
    const std::string rule(trimmed(std::string_view(text_).substr(sizeof "aim" - 1)));
    ASSIGN_OR_RETURN(const kafka::FaultRule parsed, kafka::parse_fault_rule(rule));
    if (parsed.broker >= out_.max_brokers())
        return base::invalid("there is no broker " + std::to_string(parsed.broker.value_or(0)));
    out_.instructions.push_back({.verb = Verb::aim, .option = rule, .text = text_});
    return base::ok();
}

base::Status Parser::instruction(Words& words, Instruction one) {
    one.text = text_;
    RETURN_IF_ERROR(details(words, one));
    if (changes_brokers(one.verb)) RETURN_IF_ERROR(check_resize(one));
    RETURN_IF_ERROR(expect_end(words));
    out_.instructions.push_back(std::move(one));
    return base::ok();
}

base::Status Parser::details(Words& words, Instruction& to) const {
    if (needs_bucket(to.verb) && !out_.bucket)
        return base::invalid("`" + words.taken() + "` needs `bucket` before the first step");
    if (to.verb == Verb::heal || to.verb == Verb::back_up_cluster) return base::ok();
    if (to.verb == Verb::restore_cluster) return check_restore();
    if (to.verb == Verb::fail_over) return check_failover();
    if (to.verb == Verb::load) {
        ASSIGN_OR_RETURN(to.seconds, parse_seconds(words));
        return base::ok();
    }
    if (to.verb >= Verb::wait_in_sync) {
        to.seconds = default_wait_seconds;
        if (words.take("at most")) {
            ASSIGN_OR_RETURN(to.seconds, parse_seconds(words));
        }
        return base::ok();
    }
    if (needs_program(to.verb)) return base::ok();
    if (to.verb == Verb::send_bulk || to.verb == Verb::send_imitations ||
        to.verb == Verb::disconnect_bucket) {
        to.selector.kind = BrokerSelector::Kind::all;
        if (to.verb != Verb::send_bulk) return base::ok();
        ASSIGN_OR_RETURN(to.megabytes, parse_megabytes(words));
        return base::ok();
    }
    ASSIGN_OR_RETURN(to.selector, parse_selector(words));
    const bool first = std::ranges::none_of(out_.instructions, [](const Instruction& before) {
        return before.verb != Verb::load && before.verb < Verb::heal && before.verb != Verb::aim &&
               !needs_program(before.verb);
    });
    if (to.selector.kind == BrokerSelector::Kind::same && first)
        return base::invalid("`it` is the broker of the last fault, and there was none yet");
    if (to.verb == Verb::cut) {
        to.other.kind = BrokerSelector::Kind::all;
        if (words.take("from")) {
            ASSIGN_OR_RETURN(to.other, parse_selector(words));
        }
    }
    if (to.verb == Verb::slow_disk) {
        if (!words.take("to")) return base::invalid(words.unknown("time of a sync", {"to 500ms"}));
        ASSIGN_OR_RETURN(to.seconds, parse_seconds(words));
    }
    if (to.verb == Verb::slow_dns) {
        if (!words.take("to")) return base::invalid(words.unknown("time of a lookup", {"to 10s"}));
        ASSIGN_OR_RETURN(to.seconds, parse_seconds(words));
    }
    if (to.verb == Verb::slow_network) {
        ASSIGN_OR_RETURN(to.bytes, parse_bandwidth(words));
    }
    if (to.verb == Verb::drop_large_packets) {
        ASSIGN_OR_RETURN(to.bytes, parse_packet_size(words));
    }
    if (to.verb == Verb::clock_ahead || to.verb == Verb::clock_behind) {
        if (!words.take("by")) return base::invalid(words.unknown("time", {"by 240h"}));
        constexpr int max_days = 3650;
        ASSIGN_OR_RETURN(to.seconds, parse_seconds(words, max_days));
    }
    if (to.verb == Verb::misconfigure) {
        ASSIGN_OR_RETURN(to.option, parse_option(words));
    }
    if (can_be_timed(to.verb) && words.take("for")) {
        ASSIGN_OR_RETURN(to.rhythm, parse_rhythm(words));
        if (is_pause(to.verb)) to.seconds = to.rhythm.fault_seconds;
    }
    return base::ok();
}

/// The voters stay the same for the whole run.
base::Status Parser::check_resize(const Instruction& step) const {
    const std::string verb(verb_info(step.verb).text);
    if (step.selector.kind != BrokerSelector::Kind::broker)
        return base::invalid("name the brokers by id: `" + verb + " broker 3`, or `" + verb +
                             " brokers 3 to 5`");
    if (step.selector.id < out_.voters)
        return base::invalid("`" + verb + "` is not for voters, and broker " +
                             std::to_string(step.selector.id) +
                             " is one; name a higher id, or set fewer `voters`");
    if (step.selector.last_id >= max_local_brokers)
        return base::invalid("broker ids end at " + std::to_string(max_local_brokers - 1));
    return base::ok();
}

base::Status Parser::check_failover() const {
    if (!out_.standby) return base::invalid("`fail over` needs `standby` before the first step");
    if (out_.has(Verb::fail_over))
        return base::invalid("there is only one standby, and it has taken over already");
    return base::ok();
}

base::Status Parser::check_restore() const {
    if (!out_.has(Verb::back_up_cluster))
        return base::invalid("there is no backup to restore: say `back up the cluster` first");
    if (out_.has(Verb::restore_cluster))
        return base::invalid("the cluster can be restored only once");
    return base::ok();
}

base::Status Parser::expectation(Words& words) {
    Expectation one{.text = text_};
    const auto* statistic = words.take_one(statistics);
    const auto* measure = words.take_one(measures);
    if (measure == nullptr) return base::invalid(words.unknown("measure", texts(measures)));
    one.measure = measure->value;
    if (statistic == nullptr) statistic = words.take_one(statistics);
    if (statistic != nullptr) {
        if (!is_time(one.measure))
            return base::invalid("p50, p99 and longest are of gap, latency and recovery only");
        one.statistic = statistic->value;
    }
    const auto* compare = words.take_one(comparisons);
    if (compare == nullptr) return base::invalid(words.unknown("comparison", texts(comparisons)));
    one.compare = compare->value;
    if (is_time(one.measure)) {
        ASSIGN_OR_RETURN(one.value, parse_seconds(words));
    } else {
        ASSIGN_OR_RETURN(const uint64_t value, parse_number(words, "records", 0, 1ULL << 53));
        one.value = static_cast<double>(value);
    }
    RETURN_IF_ERROR(expect_end(words));
    out_.expectations.push_back(std::move(one));
    return base::ok();
}

/// Caps the default replicas and min ISR at what is possible, and checks the settings' consistency.
base::Status Parser::reconcile_settings() {
    if (!seen_settings_.contains("replicas")) out_.replicas = std::min(out_.replicas, out_.brokers);
    if (!seen_settings_.contains("min isr")) out_.min_isr = std::min(out_.min_isr, out_.replicas);
    if (out_.replicas > out_.brokers)
        return base::invalid(std::to_string(out_.replicas) +
                             " replicas need as many brokers, not " + std::to_string(out_.brokers));
    if (out_.voters > out_.brokers)
        return base::invalid(std::to_string(out_.voters) + " voters need as many brokers, not " +
                             std::to_string(out_.brokers));
    if (out_.min_isr > out_.replicas)
        return base::invalid("a min isr of " + std::to_string(out_.min_isr) +
                             " needs as many replicas, not " + std::to_string(out_.replicas));
    if (out_.transactions && !out_.acks_all) return base::invalid("`transactions` need `acks all`");
    if (out_.backups && !out_.bucket) return base::invalid("`backups` need `bucket`");
    if (out_.standby && out_.bucket)
        return base::invalid("`standby` can't be combined with `bucket`");
    if (out_.replaces_cluster() && (out_.transactions || out_.churn || out_.all_group_types ||
                                    out_.secure || out_.uses_balancer()))
        return base::invalid(
            "`standby` and `restore the cluster` can't be combined with `transactions`, `churn`, "
            "`all group types`, `secure` or steps of the balancer");
    if (out_.instructions.empty())
        return base::invalid("nothing is done here yet; begin with `load 10s`");
    return base::ok();
}

base::Result<Scenario> Parser::run() && {
    if (out_.text.find('\0') != std::string::npos) return base::invalid("line 1: this is no text");
    std::vector<std::string> failures;
    const auto check = [&failures](int number, const base::Status& status) {
        if (!status.ok())
            failures.push_back("line " + std::to_string(number) + ": " + base::message(status));
    };
    int lines = 0;
    for (std::string_view rest = out_.text; !rest.empty();)
        check(++lines, line(base::take_line(rest)));
    if (failures.empty()) check(std::max(lines, 1), reconcile_settings());
    if (!failures.empty()) return base::invalid(absl::StrJoin(failures, "\n"));
    return std::move(out_);
}

}  // namespace

double Scenario::seconds() const {
    double sum = 0;
    for (const Instruction& one : instructions)
        sum += one.verb == Verb::load ? one.seconds : one.rhythm.total_seconds();
    return sum;
}

int Scenario::max_brokers() const {
    int out = brokers;
    for (const Instruction& one : instructions)
        if (one.verb == Verb::add) out = std::max(out, one.selector.last_id + 1);
    return out;
}

bool Scenario::uses_balancer() const {
    return std::ranges::any_of(instructions, [](const Instruction& one) {
        return changes_brokers(one.verb) || one.verb >= Verb::wait_moving;
    });
}

bool Scenario::has(Verb verb) const {
    return std::ranges::count(instructions, verb, &Instruction::verb) > 0;
}

base::Result<Scenario> parse_scenario(std::string_view name, std::string_view text,
                                      Scenario defaults) {
    return Parser(name, plain_text(text), std::move(defaults)).run();
}

}  // namespace lab
