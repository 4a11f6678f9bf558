#include "cli/links/link_view.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/str_replace.h"
#include "cli/cluster/partition_leaders.h"
#include "common/base/contains.h"
#include "services/link/secrets.h"
#include "services/link/sync_positions.h"
#include "spdlog/fmt/fmt.h"

namespace cli {
namespace {

using kafka::CopyTotals;

CopyTotals totals_of_copy(const DescribedCopy& topic) { return kafka::copy_totals({&topic, 1}); }

std::optional<int64_t> if_reported(int64_t value) {
    return value < 0 ? std::nullopt : std::optional(value);
}
Json link_number(std::optional<int64_t> value) { return value ? Json(*value) : Json(); }
Json link_string(const std::string& text) { return text.empty() ? Json() : Json(text); }
std::string link_cell(std::optional<int64_t> value) {
    return value ? std::to_string(*value) : "unknown";
}

/// The cells LAG, RECORDS, SIZE and RATE.
std::vector<std::string> with_total_cells(std::vector<std::string> row, const CopyTotals& totals) {
    if (totals.read_only == 0) row.insert(row.end(), 4, "-");
    else
        row.insert(row.end(),
                   {lag_text(totals.lag_ms), link_cell(totals.lag_records),
                    bytes_text(totals.bytes), bytes_text(totals.bytes_per_second) + "/s"});
    return row;
}

std::string copy_partition_state(const DescribedCopy& topic, const DescribedCopyPartition& p) {
    return kafka::has_failed(p) && !base::is_cut_over(topic.state)
               ? "failed"
               : std::string(base::name(topic.state));
}

Json copy_partition_json(const DescribedCopy& topic, const DescribedCopyPartition& p) {
    const bool failed = kafka::has_failed(p);
    const int64_t source_end = p.copied_end >= 0 ? p.source_end : p.progress.source_end_offset;
    Json aborted = Json::array();
    for (const kafka::OpenTransaction& open : p.aborted)
        aborted.push_back({{"producer_id", open.producer_id}, {"first_offset", open.first_offset}});
    return {{"partition", p.index},
            {"leader", link_number(if_reported(p.leader))},
            {"state", copy_partition_state(topic, p)},
            {"start_offset", link_number(if_reported(p.progress.start_offset))},
            {"end_offset", link_number(if_reported(p.progress.end_offset))},
            {"source_end_offset", link_number(if_reported(source_end))},
            {"lag_records", link_number(kafka::lag_records(p))},
            {"lag_ms", link_number(kafka::lag_ms(p))},
            {"missed_records", p.progress.missed_records},
            {"promoted_at", link_number(if_reported(p.copied_end))},
            {"aborted_transactions", std::move(aborted)},
            {"reversal_offset", link_number(if_reported(p.reversal_offset))},
            {"failure", failed ? Json(base::name(p.failure)) : Json()},
            {"failure_offset", link_number(if_reported(p.failure_offset))},
            {"error", link_string(failed ? p.failure_message : p.progress.error)}};
}

Json copy_json(const DescribedCopy& topic) {
    const CopyTotals totals = totals_of_copy(topic);
    Json partitions = Json::array();
    for (const auto& p : topic.partitions) partitions.push_back(copy_partition_json(topic, p));
    return {{"name", topic.name},
            {"state", base::name(topic.state)},
            {"lag_ms", link_number(totals.lag_ms)},
            {"lag_records", link_number(totals.lag_records)},
            {"failed", totals.failed},
            {"promote_error", link_string(topic.drain_error)},
            {"partitions", std::move(partitions)}};
}

Table copies_table(const DescribedLink& link) {
    Table out({"TOPIC", "STATE", "PARTITIONS", "LAG", "RECORDS BEHIND", "SIZE", "RATE"});
    for (const DescribedCopy& topic : link.topics) {
        const CopyTotals totals = totals_of_copy(topic);
        std::string state(base::name(topic.state));
        if (totals.failed > 0) state += fmt::format(", {} failed", totals.failed);
        out.add(with_total_cells({topic.name, state, std::to_string(totals.partitions)}, totals));
    }
    return out;
}

Table copy_partitions_table(const DescribedLink& link) {
    Table out({"TOPIC", "P", "STATE", "LEADER", "COPIED UP TO", "SOURCE END", "LAG"});
    for (const DescribedCopy& topic : link.topics)
        for (const auto& p : topic.partitions) {
            const bool ended = base::is_cut_over(topic.state);
            out.add({topic.name, std::to_string(p.index), copy_partition_state(topic, p),
                     p.leader < 0 ? "none" : std::to_string(p.leader),
                     link_cell(if_reported(ended ? p.copied_end : p.progress.end_offset)),
                     link_cell(if_reported(ended ? p.source_end : p.progress.source_end_offset)),
                     ended ? "-" : lag_text(kafka::lag_ms(p))});
        }
    return out;
}

Table link_syncs_table(const DescribedLink& link) {
    Table out({"SYNC", "COUNT", "LAST SUCCESS"});
    for (const kafka::SyncProgress& sync : link.sync)
        if (sync.part != "promotion" && sync.part != kafka::new_topics_sync &&
            sync.part != kafka::revoked_rights_note)
            out.add({sync.part, std::to_string(sync.count),
                     sync.age_ms < 0 ? "never" : lag_text(sync.age_ms) + " ago"});
    return out;
}

std::vector<std::string> unencrypted_secrets(const DescribedLink& link) {
    std::vector<std::string> out;
    for (const auto& option : link.options)
        if (!option.value && !base::contains(link.encrypted_options, option.name))
            out.push_back(option.name);
    return out;
}

std::vector<std::string> link_warnings(const DescribedLink& link, const CopyTotals& totals) {
    std::vector<std::string> out = cut_over_losses(link);
    if (const auto warning = secrets_warning(link)) out.push_back(*warning);
    if (link.state == base::LinkState::finished) return out;
    if (!totals.error.empty()) out.push_back("fetching is retried: " + totals.error);
    for (const kafka::SyncProgress& sync : link.sync)
        if (!sync.error.empty() && sync.part != kafka::revoked_rights_note &&
            (sync.part != "topics" || sync.error != kafka::missing_topics(link)))
            out.push_back(sync.part + ": " + sync.error);
    for (const std::string& topic : link.deleted_topics)
        out.push_back(topic + ": it was cut over and then deleted here, and is not copied again");
    if (!link.drain_error.empty()) out.push_back("the last promotion ended: " + link.drain_error);
    for (const DescribedCopy& topic : link.topics) {
        if (base::is_cut_over(topic.state)) continue;
        if (!topic.drain_error.empty() && topic.drain_error != link.drain_error)
            out.push_back(topic.name + ": the last promotion ended: " + topic.drain_error);
        int64_t missed = 0;
        for (const auto& p : topic.partitions) missed += p.progress.missed_records;
        if (missed > 0)
            out.push_back(topic.name + ": the source deleted " + counted(missed, "record") +
                          " before the link could copy them");
    }
    return out;
}

std::string labelled_lines(const std::string& label, const std::vector<std::string>& lines) {
    constexpr size_t max_lines = 20;
    std::string out;
    for (size_t i = 0; i < std::min(lines.size(), max_lines); ++i)
        out += label + " " + displayable(absl::StrReplaceAll(lines[i], {{"\n", ". "}})) + "\n";
    if (lines.size() > max_lines)
        out += fmt::format("  and {} more, which -o json lists\n", lines.size() - max_lines);
    return out;
}

}  // namespace

std::string lag_text(std::optional<int64_t> ms) {
    constexpr int64_t second = 1000, minute = 60 * second, hour = 60 * minute;
    if (!ms) return "unknown";
    if (*ms < second) return fmt::format("{} ms", *ms);
    if (*ms < 10 * second) return fmt::format("{:.1f} s", static_cast<double>(*ms) / second);
    if (*ms < 2 * minute) return fmt::format("{} s", *ms / second);
    if (*ms < 2 * hour) return fmt::format("{} min", *ms / minute);
    return fmt::format("{} h", *ms / hour);
}

Table links_table(const std::vector<DescribedLink>& links) {
    Table out({"LINK", "SOURCE", "STATE", "TOPICS", "LAG", "RECORDS BEHIND", "SIZE", "RATE"});
    for (const DescribedLink& link : links) {
        const CopyTotals totals = kafka::copy_totals(link.topics);
        out.add(with_total_cells(
            {link.name, kafka::link_option(link, "bootstrap.servers"),
             kafka::link_condition(link, totals), std::to_string(link.topics.size())},
            totals));
    }
    return out;
}

Json link_json(const DescribedLink& link, bool with_topics) {
    const CopyTotals totals = kafka::copy_totals(link.topics);
    const std::string condition = kafka::link_condition(link, totals);
    Json options = Json::object(), syncs = Json::array(), topics = Json::array();
    for (const auto& option : link.options)
        options[option.name] = option.value ? Json(*option.value) : Json();
    for (const kafka::SyncProgress& sync : link.sync)
        if (sync.part != kafka::revoked_rights_note)
            syncs.push_back({{"kind", sync.part},
                             {"age_ms", link_number(if_reported(sync.age_ms))},
                             {"count", sync.count},
                             {"error", link_string(sync.error)}});
    Json out{{"name", link.name},
             {"source", kafka::link_option(link, "bootstrap.servers")},
             {"source_cluster_id", link_string(link.source_cluster_id)},
             {"state", base::name(link.state)},
             {"condition", condition},
             {"caught_up", condition == "caught up"},
             {"failed", totals.failed},
             {"lag_ms", link_number(totals.lag_ms)},
             {"lag_records", link_number(totals.lag_records)},
             {"copied_bytes", totals.bytes},
             {"bytes_per_second", totals.bytes_per_second},
             {"promote_error", link_string(link.drain_error)},
             {"options", std::move(options)},
             {"plain_text_secrets", unencrypted_secrets(link)},
             {"syncs", std::move(syncs)},
             {"revoked_rights", link_string(kafka::revoked_rights(link))},
             {"deleted_topics", link.deleted_topics}};
    if (!with_topics) return out;
    for (const DescribedCopy& topic : link.topics) topics.push_back(copy_json(topic));
    out["topics"] = std::move(topics);
    return out;
}

std::string link_status_text(const DescribedLink& link, bool by_partition, bool colour) {
    const CopyTotals totals = kafka::copy_totals(link.topics);
    const auto paint = [colour](const std::string& text, Colour how) {
        return colour ? painted(text, how) : text;
    };
    const std::string condition = kafka::link_condition(link, totals);
    std::string out = fmt::format("{}  {}  source {}", displayable(link.name),
                                  paint(condition, condition == "caught up" ? Colour::green
                                                   : condition == "failed"  ? Colour::red
                                                                            : Colour::yellow),
                                  displayable(kafka::link_option(link, "bootstrap.servers")));
    if (totals.read_only > 0) out += "  lag " + lag_text(totals.lag_ms);
    out += "\n";
    if (!link.topics.empty())
        out +=
            "\n" + (by_partition ? copy_partitions_table(link) : copies_table(link)).text(colour);
    else if (kafka::has_listed_topics(link)) out += "It has no topics.\n";
    if (!link.sync.empty() && link.state != base::LinkState::finished)
        out += "\n" + link_syncs_table(link).text(colour);
    const std::string problems =
        labelled_lines(paint("error:", Colour::red), link_failures(link)) +
        labelled_lines(paint("warning:", Colour::yellow), link_warnings(link, totals));
    if (!problems.empty()) out += "\n" + problems;
    return out;
}

std::optional<std::string> secrets_warning(const DescribedLink& link) {
    const auto secrets = unencrypted_secrets(link);
    if (secrets.empty()) return std::nullopt;
    return links::plain_text_warning(link.name, secrets);
}

std::vector<std::string> link_failures(const DescribedLink& link) {
    std::vector<std::string> out;
    for (const DescribedCopy& topic : link.topics)
        for (const auto& p : topic.partitions) {
            if (!kafka::has_failed(p) || base::is_cut_over(topic.state)) continue;
            out.push_back(fmt::format(
                "{}: {}{}: {}", partition_text({topic.name, p.index}), base::name(p.failure),
                p.failure_offset < 0 ? "" : fmt::format(" at offset {}", p.failure_offset),
                p.failure_message));
        }
    return out;
}

std::string abridged_lines(const std::vector<std::string>& lines) {
    constexpr size_t max_lines = 10;
    std::string out;
    for (size_t i = 0; i < std::min(lines.size(), max_lines); ++i) out += "\n" + lines[i];
    if (lines.size() > max_lines) out += fmt::format("\nand {} more", lines.size() - max_lines);
    return out;
}

std::string failover_loss_text(const DescribedLink& link) {
    int64_t records = 0, max_ms = 0, unknown = 0;
    for (const DescribedCopy& topic : link.topics) {
        if (base::is_cut_over(topic.state)) continue;
        for (const auto& p : topic.partitions) {
            records += kafka::lag_records(p).value_or(0);
            max_ms = std::max(max_ms, kafka::lag_ms(p).value_or(0));
            if (!base::is_fetching(topic.state) || kafka::has_failed(p) || !kafka::lag_ms(p))
                ++unknown;
        }
    }
    std::string out = unknown > 0 ? "The lag of " + counted(unknown, "partition") + " is unknown"
                                  : "The copy lags by " + lag_text(max_ms);
    if (records > 0) out += ", and it lacks at least " + counted(records, "record");
    if (const auto missing = kafka::missing_topics(link); !missing.empty())
        out += ". Topics of the source have no copy: " + displayable(missing);
    return out + ". Whatever it lacks now will never be copied.";
}

std::vector<std::string> cut_over_losses(const DescribedLink& link) {
    std::vector<std::string> out;
    for (const DescribedCopy& topic : link.topics)
        for (const auto& p : topic.partitions) {
            const std::string name = partition_text({topic.name, p.index});
            if (p.copied_end >= 0 && p.source_end > p.copied_end)
                out.push_back(fmt::format("{}: offsets {} to {} of the source were not copied",
                                          name, p.copied_end, p.source_end - 1));
            for (const kafka::OpenTransaction& open : p.aborted)
                out.push_back(fmt::format(
                    "{}: aborted the transaction of producer {}, open since offset {}; the source "
                    "may have committed it",
                    name, open.producer_id, open.first_offset));
        }
    return out;
}

std::string cut_positions(const DescribedLink& link) {
    const auto sync = std::ranges::find(link.sync, "groups", &kafka::SyncProgress::part);
    const std::string prefix = std::string(links::cut_positions_note) + ": ";
    const size_t at = sync == link.sync.end() ? std::string::npos : sync->error.find(prefix);
    if (at == std::string::npos) return "";
    const std::string rest = sync->error.substr(at + prefix.size());
    return rest.substr(0, rest.find("; "));
}

}  // namespace cli
