#include <unistd.h>

#include <array>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/look.h"
#include "cli/commands/links/link.h"
#include "cli/links/link_check.h"
#include "cli/links/link_verify.h"
#include "cli/links/link_view.h"
#include "cli/terminal/prompt.h"
#include "common/io/shard.h"

namespace cli {
namespace {

struct LinkCheckCommand {
    Common common;
    LinkFlags flags;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto options, link_options_of(flags, io::wall_clock()));
        ASSIGN_OR_RETURN(const auto settings, link_settings(options));
        ASSIGN_OR_RETURN(KafkaClient client,
                         connect_to_source(flags.source, flags.source_config, common.deadline()));
        ASSIGN_OR_RETURN(const SourceSurvey source, survey_source(client, settings, common));
        const auto target = look(common, survey_target);
        LinkCheck check =
            check_link(source, target.ok() ? std::optional(*target) : std::nullopt, settings);
        if (!target.ok()) {
            const std::string reason = base::message(target.status());
            check.findings.push_back(
                {LinkCheck::Level::note,
                 "only the source was checked: " + reason.substr(0, reason.find('\n')),
                 "To check topic names and disk space too, name a Moldau cluster with -b."});
        }
        if (common.format == Format::json) print_json(json(source, check));
        else print(source, check);
        if (check.blockers() == 0) return base::ok();
        return with_exit_code(Exit::unmet,
                              base::precondition("a link would not copy everything: " +
                                                 counted(check.blockers(), "blocker")));
    }

    static const char* level_name(LinkCheck::Level level) {
        constexpr std::array names{"blocker", "warning", "note"};
        return names.at(static_cast<size_t>(level));
    }

    static Json json(const SourceSurvey& source, const LinkCheck& check) {
        const auto number = [](std::optional<int64_t> value) {
            return value ? Json(*value) : Json();
        };
        Json topics = Json::array(), findings = Json::array();
        for (const SourceSurvey::Topic& topic : source.topics)
            topics.push_back({{"name", topic.name},
                              {"partitions", topic.partitions},
                              {"records", topic.records},
                              {"bytes", number(topic.bytes)}});
        for (const LinkCheck::Finding& finding : check.findings)
            findings.push_back({{"level", level_name(finding.level)},
                                {"text", finding.text},
                                {"remedy", finding.remedy}});
        return {{"source_cluster_id", source.cluster_id},
                {"brokers", source.brokers},
                {"partitions", check.partitions},
                {"records", check.records},
                {"bytes", number(check.bytes)},
                {"bytes_per_second", number(check.bytes_per_second)},
                {"estimated_ms", number(check.duration_ms)},
                {"groups", source.groups.size()},
                {"acls", number(source.acls)},
                {"scram_users", number(source.scram_users)},
                {"topics", std::move(topics)},
                {"findings", std::move(findings)}};
    }

    static void print(const SourceSurvey& source, const LinkCheck& check) {
        std::string out = "source   cluster " + displayable(source.cluster_id) + ", " +
                          counted(source.brokers, "broker") + "\nto copy  " +
                          counted(std::ssize(source.topics), "topic") + ", " +
                          counted(check.partitions, "partition") + ", " +
                          counted(check.records, "record") + ", " +
                          (check.bytes ? bytes_text(*check.bytes) : "size unknown") + "; " +
                          counted(std::ssize(source.groups), "group");
        if (source.acls) out += ", " + counted(*source.acls, "ACL");
        if (check.duration_ms && check.bytes_per_second)
            out += "\ntime     about " + lag_text(check.duration_ms) + " at " +
                   bytes_text(*check.bytes_per_second) + "/s";
        out += "\n\n";
        for (const LinkCheck::Finding& finding : check.findings) {
            const bool blocks = finding.level == LinkCheck::Level::blocker;
            out += coloured(level_name(finding.level) + std::string(":"),
                            blocks ? Colour::red : Colour::yellow, STDOUT_FILENO) +
                   " " + displayable(finding.text) + "\n  " + displayable(finding.remedy) + "\n";
        }
        if (check.blockers() == 0) out += "nothing blocks a link\n";
        std::fputs(out.c_str(), stdout);
        std::fflush(stdout);
    }
};

struct LinkVerifyCommand : LinkCommand {
    LinkFlags flags;
    bool full = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const DescribedLink link, describe());
        const std::string address =
            flags.source.empty() ? kafka::link_option(link, "bootstrap.servers") : flags.source;
        const std::string protocol = kafka::link_option(link, "security.protocol");
        if (flags.source.empty() && flags.source_config.empty() && !protocol.empty() &&
            protocol != "PLAINTEXT")
            return base::invalid("the source uses " + protocol +
                                 ", and the link does not reveal its credentials\nName them: "
                                 "--source-config FILE");
        ASSIGN_OR_RETURN(KafkaClient copy, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(KafkaClient source,
                         connect_to_source(address, flags.source_config, common.deadline()));
        ASSIGN_OR_RETURN(const LinkVerification result,
                         verify_link(source, copy, link, {common, topics.empty(), full}));
        print(result);
        if (result.differences.empty()) return base::ok();
        return with_exit_code(
            Exit::unmet, base::precondition(counted(std::ssize(result.differences), "difference") +
                                            " between the source and the copy" +
                                            abridged_lines(result.differences)));
    }

    void print(const LinkVerification& result) const {
        Table table({"TOPIC", "PARTITIONS", "EQUAL", "COMPACTED", "BEHIND", "DIFFERENCES"});
        Json rows = Json::array();
        int64_t equal = 0;
        for (const LinkVerification::Topic& topic : result.topics) {
            equal += topic.equal;
            table.add({topic.name, std::to_string(topic.partitions), std::to_string(topic.equal),
                       std::to_string(topic.compacted), std::to_string(topic.behind),
                       std::to_string(topic.differences)});
            rows.push_back({{"name", topic.name},
                            {"partitions", topic.partitions},
                            {"equal", topic.equal},
                            {"compacted", topic.compacted},
                            {"behind", topic.behind},
                            {"differences", topic.differences}});
        }
        if (common.format == Format::json)
            return print_json({{"full", full},
                               {"groups", result.groups},
                               {"topics", std::move(rows)},
                               {"differences", result.differences},
                               {"notes", result.notes}});
        table.print();
        if (result.differences.empty())
            std::printf("no differences in %s and the offsets of %s\n",
                        counted(equal, "record").c_str(), counted(result.groups, "group").c_str());
        std::fflush(stdout);
        constexpr size_t max_notes = 3;
        if (!result.notes.empty()) print_note(abridged(result.notes, max_notes));
        if (!full)
            print_note("this compared the first and last " + std::to_string(verified_sample) +
                       " offsets of each partition; --full compares all");
    }
};

}  // namespace

void add_link_checks(CLI::App& parent, Chosen& chosen) {
    auto [check, check_options] = add_client_command<LinkCheckCommand>(
        parent, chosen, "check",
        "Show how much a link would copy, and what is in its way; exit code 3 if it is blocked");
    add_source_options(*check, check_options->flags)->required();
    add_link_flags(*check, check_options->flags);

    auto [verify, verify_options] = add_link_command<LinkVerifyCommand>(
        parent, chosen, "verify", "Compare the copies with the source; exit code 3 if they differ");
    add_source_options(*verify, verify_options->flags);
    verify_options->add_topic_option(*verify);
    verify->add_flag("--full", verify_options->full,
                     "Compare every record, not only both ends of each partition");
    verify->get_option("--timeout")->description("Seconds that each request may take");
}

}  // namespace cli
