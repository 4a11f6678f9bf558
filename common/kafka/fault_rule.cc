#include "common/kafka/fault_rule.h"

#include <algorithm>
#include <array>
#include <map>
#include <span>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "common/base/contains.h"

namespace kafka {
namespace {

using Action = FaultRule::Action;
using Moment = FaultRule::Moment;

/// The errors that Kafka can return for an API.
struct PossibleErrors {
    std::vector<ErrorCode> rejections{};  // they promise that the request had no effect
    std::vector<ErrorCode> ambiguous{};   // the request may or may not have taken effect
    std::vector<ErrorCode> late{};        // the request has taken effect
};

PossibleErrors possible_errors(ApiKey api) {
    using enum ErrorCode;
    const std::vector of_coordinators{coordinator_not_available, not_coordinator};
    switch (api) {
        case ApiKey::produce:
            return {{not_enough_replicas, unknown_topic_or_partition, topic_authorization_failed,
                     message_too_large, record_list_too_large, invalid_record, corrupt_message,
                     invalid_timestamp},
                    {not_leader_or_follower, request_timed_out, kafka_storage_error,
                     unknown_server_error},
                    {not_enough_replicas_after_append}};
        case ApiKey::offset_commit:
            return {{coordinator_load_in_progress, unknown_member_id, illegal_generation,
                     rebalance_in_progress, group_authorization_failed},
                    of_coordinators};
        case ApiKey::txn_offset_commit:
            return {{coordinator_load_in_progress, unknown_member_id, illegal_generation,
                     group_authorization_failed, invalid_producer_epoch},
                    of_coordinators};
        case ApiKey::init_producer_id:
        case ApiKey::add_partitions_to_txn:
        case ApiKey::add_offsets_to_txn:
        case ApiKey::end_txn:
            return {{coordinator_load_in_progress, concurrent_transactions, invalid_producer_epoch,
                     transactional_id_authorization_failed},
                    of_coordinators};
        case ApiKey::join_group:
        case ApiKey::sync_group:
        case ApiKey::heartbeat:
            return {{unknown_member_id, rebalance_in_progress, group_authorization_failed},
                    of_coordinators};
        case ApiKey::consumer_group_heartbeat:
            return {{coordinator_load_in_progress, unknown_member_id, fenced_member_epoch,
                     group_authorization_failed},
                    of_coordinators};
        default:
            return {};
    }
}

std::vector<ErrorCode> errors_at(ApiKey api, Moment moment) {
    PossibleErrors possible = possible_errors(api);
    std::vector<ErrorCode> out = moment == Moment::before ? possible.rejections : possible.late;
    out.insert(out.end(), possible.ambiguous.begin(), possible.ambiguous.end());
    return out;
}

constexpr std::array apis_with_topics{ApiKey::produce, ApiKey::offset_commit,
                                      ApiKey::txn_offset_commit, ApiKey::add_partitions_to_txn};
constexpr std::array apis_with_group{ApiKey::offset_commit,
                                     ApiKey::txn_offset_commit,
                                     ApiKey::add_offsets_to_txn,
                                     ApiKey::join_group,
                                     ApiKey::sync_group,
                                     ApiKey::heartbeat,
                                     ApiKey::consumer_group_heartbeat};
constexpr std::array apis_with_transactional_id{
    ApiKey::produce,           ApiKey::init_producer_id,   ApiKey::add_partitions_to_txn,
    ApiKey::txn_offset_commit, ApiKey::add_offsets_to_txn, ApiKey::end_txn};

std::string api_name(ApiKey key) { return std::string(find_api(static_cast<int16_t>(key))->name); }

class RuleParser {
  public:
    explicit RuleParser(const std::string& text)
        : words_(absl::StrSplit(text, absl::ByAnyChar(" \t"), absl::SkipEmpty())) {}

    base::Result<FaultRule> parse() && {
        RETURN_IF_ERROR(parse_action());
        RETURN_IF_ERROR(parse_moment());
        RETURN_IF_ERROR(parse_apis());
        while (next_ < words_.size()) RETURN_IF_ERROR(parse_condition(take()));
        if (rule_.registry_status) RETURN_IF_ERROR(resolve_registry_status());
        else if (rule_.action == Action::fail) RETURN_IF_ERROR(resolve_error());
        return std::move(rule_);
    }

  private:
    std::string take() { return next_ < words_.size() ? words_[next_++] : ""; }

    static base::Status unexpected(const std::string& word, const std::string& expected) {
        return base::invalid(absl::StrCat("expected ", expected,
                                          word.empty() ? "" : absl::StrCat(", not `", word, "`")));
    }

    base::Status parse_action() {
        static const std::map<std::string, Action> actions{{"close", Action::close},
                                                           {"delay", Action::delay},
                                                           {"hold", Action::hold},
                                                           {"kill", Action::kill},
                                                           {"fail", Action::fail}};
        const std::string word = take();
        const auto found = actions.find(word);
        if (found == actions.end())
            return unexpected(word, "`close`, `delay TIME`, `hold`, `kill` or `fail ERROR`");
        rule_.action = found->second;
        if (rule_.action == Action::fail) error_name_ = take();
        return rule_.action == Action::delay ? parse_delay() : base::ok();
    }

    base::Status parse_delay() {
        const std::string word = take();
        absl::Duration delay;
        if (!absl::ParseDuration(word, &delay) || delay < absl::Milliseconds(1) ||
            delay > absl::Hours(24))
            return unexpected(word, "a time from 1ms to 24h, such as `delay 2s`");
        rule_.delay_ms = absl::ToInt64Milliseconds(delay);
        return base::ok();
    }

    base::Status parse_moment() {
        const std::string word = take();
        if (word != "before" && word != "after") return unexpected(word, "`before` or `after`");
        rule_.moment = word == "before" ? Moment::before : Moment::after;
        return base::ok();
    }

    base::Status parse_apis() {
        const std::string list = take();
        if (absl::EqualsIgnoreCase(list, "SchemaRegistry")) rule_.registry_status.emplace();
        if (list == "any" || rule_.registry_status) return base::ok();
        const std::vector<std::string> names = absl::StrSplit(list, ',');
        for (const std::string& word : names) {
            const auto* const api = std::ranges::find_if(apis, [&](const Api& one) {
                return absl::EqualsIgnoreCase(std::string(one.name), word);
            });
            if (api == apis.end())
                return unexpected(word,
                                  "`any`, or APIs such as `Produce` or `EndTxn,OffsetCommit`");
            rule_.apis.push_back(api->key);
        }
        return base::ok();
    }

    base::Status parse_condition(const std::string& word) {
        const std::pair<std::string, std::string> pair =
            absl::StrSplit(word, absl::MaxSplits('=', 1));
        const auto& [key, value] = pair;
        if (base::contains(keys_, key)) return base::invalid(absl::StrCat(key, "= is given twice"));
        keys_.push_back(key);
        if (value.empty()) return unknown_condition(word);
        if (key == "topic") return set_name(rule_.topic, key, value, apis_with_topics);
        if (key == "group") return set_name(rule_.group, key, value, apis_with_group);
        if (key == "transactional-id")
            return set_name(rule_.transactional_id, key, value, apis_with_transactional_id);
        if (key == "client") rule_.client = value;
        else if (key == "times" && value == "all") rule_.times.reset();
        else if (key == "times") return set_number(*rule_.times, word, value, 1);
        else if (key == "nth") return set_number(rule_.nth, word, value, 1);
        else if (key == "broker") return set_number(rule_.broker.emplace(), word, value, 0);
        else return unknown_condition(word);
        return base::ok();
    }

    static base::Status unknown_condition(const std::string& word) {
        return unexpected(word,
                          "topic=, group=, transactional-id=, client=, broker=, nth= or times=, "
                          "with a value");
    }

    template <class Number>
    static base::Status set_number(Number& to, const std::string& word, const std::string& value,
                                   int32_t min) {
        int32_t number = 0;
        if (!absl::SimpleAtoi(value, &number) || number < min)
            return unexpected(word, absl::StrCat("a number from ", min, " on"));
        to = static_cast<Number>(number);
        return base::ok();
    }

    base::Status set_name(std::optional<std::string>& to, const std::string& key,
                          const std::string& value, std::span<const ApiKey> possible) const {
        for (const ApiKey api : rule_.apis)
            if (std::ranges::count(possible, api) == 0)
                return base::invalid(
                    absl::StrCat(key, "= can't match ", api_name(api), ", only ",
                                 absl::StrJoin(possible, ", ", [](std::string* out, ApiKey one) {
                                     out->append(api_name(one));
                                 })));
        to = value;
        return base::ok();
    }

    base::Status resolve_registry_status() {
        if (rule_.action != Action::fail || rule_.moment != Moment::before ||
            (error_name_ != "500" && error_name_ != "503") || rule_.client || rule_.needs_facts())
            return base::invalid(
                "the schema registry can only `fail 500 before` or `fail 503 before`, with "
                "broker=, "
                "nth= and times=");
        rule_.registry_status = std::stoi(error_name_);
        return base::ok();
    }

    base::Status resolve_error() {
        if (rule_.apis.empty()) return base::invalid("`fail` needs an API, such as `Produce`");
        for (const ApiKey api : rule_.apis) {
            const std::vector<ErrorCode> possible = errors_at(api, rule_.moment);
            if (possible.empty())
                return base::invalid(absl::StrCat("`fail` is not possible for ", api_name(api),
                                                  "; use close, delay, hold or kill"));
            const auto found = std::ranges::find_if(possible, [&](ErrorCode code) {
                return absl::EqualsIgnoreCase(std::string(name(code)), error_name_);
            });
            if (found == possible.end()) return impossible_error(api, possible);
            rule_.error = *found;
        }
        return base::ok();
    }

    base::Status impossible_error(ApiKey api, const std::vector<ErrorCode>& possible) const {
        return base::invalid(absl::StrCat(
            error_name_, " is not possible ", rule_.moment == Moment::before ? "before " : "after ",
            api_name(api), " takes effect; these errors are: ",
            absl::StrJoin(possible, ", ",
                          [](std::string* out, ErrorCode code) { out->append(name(code)); })));
    }

    std::vector<std::string> words_;
    size_t next_ = 0;
    std::vector<std::string> keys_;  // of the conditions so far
    std::string error_name_;
    FaultRule rule_;
};

}  // namespace

bool FaultRule::aims_at(ApiKey api) const {
    return !registry_status && (apis.empty() || base::contains(apis, api));
}

bool FaultRule::matches(ApiKey api, int32_t broker_id, std::string_view client_id) const {
    return aims_at(api) && broker.value_or(broker_id) == broker_id &&
           (client ? *client == client_id : client_id != kToolClientId);
}

bool FaultRule::matches(const RequestFacts& facts) const {
    return (!topic || base::contains(facts.topics, *topic)) && (!group || group == facts.group) &&
           (!transactional_id || transactional_id == facts.transactional_id);
}

base::Result<FaultRule> parse_fault_rule(std::string_view text) {
    if (std::ranges::any_of(text, [](char c) {
            return c != '\t' && absl::ascii_iscntrl(static_cast<unsigned char>(c));
        }))
        return base::invalid("a rule must be one line of text");
    return RuleParser(std::string(text)).parse();
}

}  // namespace kafka
