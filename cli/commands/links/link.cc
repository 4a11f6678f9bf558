#include "cli/commands/links/link.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/links/link_view.h"
#include "cli/links/link_wait.h"
#include "cli/terminal/prompt.h"
#include "common/io/shard.h"

namespace cli {
namespace {

void print_link(const Common& common, const DescribedLink& link, bool by_partition = false) {
    if (common.format == Format::json) print_json(link_json(link));
    else
        std::fputs(link_status_text(link, by_partition, has_colour(STDOUT_FILENO)).c_str(), stdout);
}

/// After a change that has succeeded, so a failure to describe the link is no error.
void warn_of_plain_text(const LinkCommand& command) {
    const auto link = command.describe();
    if (const auto warning = link.ok() ? secrets_warning(*link) : std::nullopt)
        print_warning(*warning);
}

struct LinkCreate : LinkCommand {
    LinkFlags flags;
    CopyWait wait;

    base::Status run() const {
        kafka::AlterLinkRequest request = request_for(LinkAction::create);
        ASSIGN_OR_RETURN(request.options, link_options_of(flags, io::wall_clock()));
        RETURN_IF_ERROR(send(request).status());
        if (common.format == Format::table) print_done(common.format, {name}, "created");
        return wait.finish(*this);
    }
};

struct LinkList {
    Common common;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto links,
                         look(common, [](KafkaClient& client) { return list_links(client); }));
        Json json = Json::array();
        for (const DescribedLink& link : links) json.push_back(link_json(link, false));
        print_table_or_json(common.format, links_table(links), json);
        return base::ok();
    }
};

struct LinkStatus : LinkCommand {
    bool partitions = false;
    bool wait = false;
    WaitLimit limit;

    base::Status run() const {
        const auto end = limit.end(common);
        ASSIGN_OR_RETURN(DescribedLink link, describe());
        if (wait) {
            ASSIGN_OR_RETURN(link, wait_until_caught_up(common, end, name, topics));
        }
        print_link(common, link, partitions || !topics.empty());
        return base::ok();
    }
};

struct LinkAlter : LinkCommand {
    LinkFlags flags;
    std::vector<std::string> removed;

    base::Status run() const {
        kafka::AlterLinkRequest request = request_for(LinkAction::alter);
        ASSIGN_OR_RETURN(request.options, link_options_of(flags, io::wall_clock()));
        for (const std::string& key : removed) request.options.push_back({key, std::nullopt});
        if (!flags.source_config.empty()) RETURN_IF_ERROR(remove_old_credentials(request));
        else if (request.options.empty())
            return base::invalid(
                "nothing to change\nGive --topic, --rate, --set KEY=VALUE or "
                "another option of: moldau link alter --help");
        RETURN_IF_ERROR(send(request).status());
        print_done(common.format, {name}, "altered");
        warn_of_plain_text(*this);
        return base::ok();
    }

    /// An old sasl.password would take precedence over a new sasl.jaas.config.
    base::Status remove_old_credentials(kafka::AlterLinkRequest& request) const {
        ASSIGN_OR_RETURN(const DescribedLink link, describe());
        for (const kafka::ConfigValue& old : link.options)
            if ((old.name.starts_with("sasl.") || old.name.starts_with("ssl.") ||
                 old.name.starts_with("https.") || old.name == "security.protocol") &&
                std::ranges::count(request.options, old.name, &kafka::ConfigValue::name) == 0)
                request.options.push_back({old.name, std::nullopt});
        return base::ok();
    }
};

/// `link pause` and `link resume`.
struct LinkSwitch : LinkCommand {
    bool resume = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const auto changed,
                         send(request_for(resume ? LinkAction::resume : LinkAction::pause)));
        const std::string done = resume ? "resumed" : "paused";
        if (common.format == Format::json) print_json({{done, name}, {"topics", changed}});
        else
            std::printf("%s %s of %s\n", done.c_str(),
                        counted(std::ssize(changed), "topic").c_str(), displayable(name).c_str());
        return base::ok();
    }
};

struct LinkDelete : LinkCommand {
    bool yes = false;

    base::Status run() const {
        kafka::AlterLinkRequest request = request_for(LinkAction::remove);
        if (!yes && is_interactive()) {
            request.validate_only = true;
            RETURN_IF_ERROR(send(request).status());
            RETURN_IF_ERROR(confirm("The topics of '" + name +
                                    "' stay, but can no longer be reversed. Delete the link?"));
            request.validate_only = false;
        }
        RETURN_IF_ERROR(send(request).status());
        print_done(common.format, {name}, "deleted");
        return base::ok();
    }
};

void add_link_views(CLI::App& parent, Chosen& chosen) {
    auto [status, options] = add_link_command<LinkStatus>(
        parent, chosen, "status", "Show a link's topics, their lag in time, and its problems");
    options->add_topic_option(*status);
    status->add_flag("--partitions", options->partitions, "A row for each partition");
    status->add_flag("--wait", options->wait,
                     "Until the link has caught up; exit code 1 if it is paused or has failed");
    options->limit.attach(*status);
    add_client_command<LinkList>(parent, chosen, "list", "List the links to other clusters");
}

void add_link_changes(CLI::App& parent, Chosen& chosen) {
    auto [alter, alter_options] = add_link_command<LinkAlter>(
        parent, chosen, "alter", "Change a link's source, credentials, patterns or rate");
    add_source_options(*alter, alter_options->flags);
    add_link_flags(*alter, alter_options->flags);
    each_once(alter->add_option("--delete", alter_options->removed,
                                "Restore this option's default; any number of times"));
    auto [pause, pause_options] = add_link_command<LinkSwitch>(
        parent, chosen, "pause", "Stop copying for now; the copies stay read-only");
    pause_options->add_topic_option(*pause);
    auto [resume, resume_options] = add_link_command<LinkSwitch>(
        parent, chosen, "resume",
        "Continue copying, retry failed partitions, or cancel a promotion");
    resume_options->resume = true;
    resume_options->add_topic_option(*resume);
    auto [remove, remove_options] = add_link_command<LinkDelete>(
        parent, chosen, "delete", "Delete a link that has no read-only topics left");
    remove->add_flag("-y,--yes", remove_options->yes, "Don't prompt");
}

}  // namespace

kafka::AlterLinkRequest LinkCommand::request_for(LinkAction action) const {
    kafka::AlterLinkRequest out{.name = name, .action = action};
    if (!topics.empty()) out.topics = topics;
    return out;
}

base::Result<std::vector<std::string>> LinkCommand::send(
    const kafka::AlterLinkRequest& request) const {
    return look(common, [&](KafkaClient& client) { return alter_link(client, request); });
}

base::Result<DescribedLink> LinkCommand::describe() const {
    return look(common, [&](KafkaClient& client) { return describe_link(client, name, topics); });
}

void LinkCommand::add_topic_option(CLI::App& command) {
    each_once(command.add_option("--topic", topics, "Only this topic; any number of times"));
}

CLI::Option* add_source_options(CLI::App& command, LinkFlags& to) {
    CLI::Option* source = command.add_option("--source", to.source,
                                             "Bootstrap servers of the cluster that is copied");
    command
        .add_option("--source-config", to.source_config,
                    "Properties of a client of the source: security.protocol, ssl.*, sasl.*")
        ->type_name("FILE");
    return source;
}

void add_link_flags(CLI::App& command, LinkFlags& to) {
    const auto add_patterns = [&](const char* flag, std::vector<std::string>& patterns,
                                  const std::string& text) {
        each_once(command.add_option(flag, patterns, text + "; any number of times"))
            ->type_name("PATTERN");
    };
    add_patterns("--topic", to.topics, "Copy only such topics; * stands for any text");
    add_patterns("--exclude-topic", to.excluded_topics, "Leave such topics out");
    add_patterns("--group", to.groups, "Copy the offsets of only such groups");
    add_patterns("--exclude-group", to.excluded_groups, "Leave such groups out");
    command.add_option("--from", to.from,
                       "Where empty copies start: beginning (default), end, -1h or "
                       "2026-03-01T14:30 (UTC)");
    command.add_option("--rate", to.rate, "Bytes per second that each broker copies at most: 50MB")
        ->transform(CLI::AsSizeValue(true).description(""))
        ->type_name("BYTES");
    each_once(command.add_option("--set", to.set, "An option of the link; any number of times"));
}

void CopyWait::attach(CLI::App& command) {
    CLI::Option* wait = command.add_flag(
        "--wait", wait_, "Show the progress until the link has caught up; default on a terminal");
    command.add_flag("--no-wait", no_wait_, "Return once copying has begun")->excludes(wait);
    limit_.attach(command);
}

base::Status CopyWait::finish(const LinkCommand& command, const Json* extra) const {
    const Common& common = command.common;
    const auto print = [&](const DescribedLink& link) {
        if (extra == nullptr || common.format != Format::json) return print_link(common, link);
        Json json = link_json(link);
        json.update(*extra);
        print_json(json);
    };
    if (wait_ || (!no_wait_ && is_interactive())) {
        std::fflush(stdout);
        ASSIGN_OR_RETURN(const DescribedLink link,
                         wait_until_caught_up(common, limit_.end(common), command.name, {}));
        print(link);
        print_note(
            "the copies are read-only, and follow the source. To cut over: moldau link "
            "promote " +
            command.name);
    } else if (common.format == Format::json) {
        ASSIGN_OR_RETURN(const DescribedLink link, command.describe());
        print(link);
    } else {
        std::printf("To see its progress: moldau link status %s --wait\n", command.name.c_str());
        warn_of_plain_text(command);
    }
    return base::ok();
}

void add_link(CLI::App& app, Chosen& chosen) {
    CLI::App* parent = add_command_group(
        app, "link", "Copy another cluster with all offsets, to move in or as a standby");
    auto [create, options] = add_link_command<LinkCreate>(
        *parent, chosen, "create", "Begin to copy the topics, groups and ACLs of another cluster");
    add_source_options(*create, options->flags)->required();
    add_link_flags(*create, options->flags);
    options->wait.attach(*create);
    add_link_views(*parent, chosen);
    add_link_cut_over(*parent, chosen);
    add_link_reverse(*parent, chosen);
    add_link_checks(*parent, chosen);
    add_link_changes(*parent, chosen);
}

}  // namespace cli
