#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "cli/client/kafka_client.h"
#include "cli/client/rdkafka.h"
#include "cli/cluster/groups.h"
#include "cli/cluster/offsets.h"
#include "cli/commands/schemas/schema.h"
#include "cli/commands/topics/topic_selection.h"
#include "cli/records/consume_loop.h"
#include "cli/records/share_loop.h"
#include "cli/terminal/client_arguments.h"
#include "cli/terminal/command.h"
#include "cli/terminal/prompt.h"
#include "cli/terminal/record_text.h"
#include "cli/terminal/shell_quote.h"
#include "cli/terminal/signals.h"
#include "common/io/shard.h"

namespace cli {
namespace {

struct Consume {
    Common common;
    TopicSelection topics;
    std::vector<int32_t> partitions;
    std::string from;
    std::optional<std::string> until;
    bool by_timestamp = false;
    bool exit_at_end = false;
    std::string group;
    std::optional<std::string> share_group;
    std::string acknowledgement = "accept";
    std::string isolation = "read_committed";
    std::string format = "%s\\n";
    std::string decode;  // empty: nothing
    std::string registry_urls;
    std::string context;
    FilterOptions filter;
    ConsumeLimits limits;
    bool has_timeout = false;

    base::Status run();

  private:
    base::Status read_shared(const std::string& name);
    void warn_of_empty_format(const std::string& consequence) const;
    void note_committed_offsets(const std::set<TopicPartition>& selected) const;
    /// The command that moves the group to --from.
    std::string seek_command() const;
    /// Leaves the partitions empty.
    base::Result<ReadRange> parse_range() const;
    base::Status filter_by_timestamp(ReadRange& range);
    base::Result<std::set<TopicPartition>> find_partitions() const;
    base::Result<std::optional<RecordDecoder>> make_decoder() const;
    base::Result<RdKafka> make_consumer(const ReadRange& range) const;
    base::Status read(rd_kafka_t* consumer, const ReadRange& range, RecordPrinter& printer,
                      Signals& signals) const;
};

base::Result<ReadRange> Consume::parse_range() const {
    const base::TimestampMs now = io::wall_clock();
    ReadRange range;
    range.exit_at_end = exit_at_end;
    range.read_committed = isolation == "read_committed";
    ASSIGN_OR_RETURN(range.from, Position::parse(from.empty() ? "beginning" : from, now));
    if (until) {
        ASSIGN_OR_RETURN(range.until, Position::parse(*until, now));
        if (range.from.comes_after(*range.until))
            return base::invalid("--from " + from + " is later than --until " + *until);
    }
    if (group.empty()) return range;
    if (!partitions.empty())
        return base::invalid("a consumer group assigns partitions itself\nLeave out -p or -g.");
    if (until)
        return base::invalid("a consumer group can't stop at a position\nLeave out --until or -g.");
    if (range.from.kind != Position::Kind::beginning && range.from.kind != Position::Kind::end)
        return base::invalid("a consumer group resumes at its committed offsets\nTo reset them: " +
                             seek_command());
    return range;
}

std::string Consume::seek_command() const {
    return "moldau group seek " + shell_quoted(group) + " " +
           (topics.are_patterns ? "TOPIC" : topics.names.front()) + " --to " + shell_quoted(from);
}

/// --from applies only where the group has no offset. Errors are left for the consumer to report.
void Consume::note_committed_offsets(const std::set<TopicPartition>& selected) const {
    auto client = KafkaClient::connect(common);
    if (!client.ok()) return;
    const auto offsets = fetch_group_offsets(*client, group, /*shared=*/false);
    const auto overrides_from = [&](const auto& entry) {
        return entry.second.committed && selected.contains(entry.first);
    };
    if (offsets.ok() && std::ranges::any_of(*offsets, overrides_from))
        print_note("the group resumes at its committed offsets, not at --from. To reset them: " +
                   seek_command());
}

/// No message before the offset of --from is that recent, but older ones may follow that of
/// --until.
base::Status Consume::filter_by_timestamp(ReadRange& range) {
    if (range.from.kind == Position::Kind::time) filter.since = range.from.value;
    if (range.until && range.until->kind == Position::Kind::time)
        filter.before = std::exchange(*range.until, Position{}).value;
    if (filter.since || filter.before) return base::ok();
    return base::invalid("--by-timestamp needs a time in --from or --until");
}

base::Result<std::set<TopicPartition>> Consume::find_partitions() const {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ASSIGN_OR_RETURN(const auto found, topics.find(client));
    // Without a group, the source reports them.
    if (const PartitionErrors offline = offline_partitions(found);
        (!group.empty() || share_group) && !offline.empty())
        print_warning("waiting for " + errors_text(offline));
    return select_partitions(found, partitions);
}

base::Result<std::optional<RecordDecoder>> Consume::make_decoder() const {
    if (decode.empty()) return std::optional<RecordDecoder>();
    ASSIGN_OR_RETURN(RegistryClient client, RegistryClient::connect(common, registry_urls));
    return std::optional(RecordDecoder({std::move(client), parse_context(context)},
                                       decode != "value", decode != "key"));
}

base::Result<RdKafka> Consume::make_consumer(const ReadRange& range) const {
    RdConfig config(common);
    if (group.empty()) config.set("auto.commit.enable", "false");
    else config.set("group.id", group);
    config.set("enable.auto.offset.store", "false")
        .set("enable.partition.eof", "true")
        .set("auto.offset.reset", range.from.kind == Position::Kind::end ? "latest" : "earliest")
        .set("isolation.level", isolation)
        .set("check.crcs", "true");
    // The end of a partition is only reported after an empty fetch.
    if (exit_at_end || until) config.set("fetch.wait.max.ms", "50");
    return std::move(config).make(RD_KAFKA_CONSUMER);
}

base::Status Consume::read(rd_kafka_t* consumer, const ReadRange& range, RecordPrinter& printer,
                           Signals& signals) const {
    std::unique_ptr<RecordSource> source;
    if (group.empty()) {
        source = assigned_source(consumer, printer, common, range);
    } else {
        ASSIGN_OR_RETURN(source, group_source(consumer, topics_of(range.partitions), exit_at_end));
    }
    return consume_records(*source, printer, signals, limits);
}

/// kcat and rpk accept an empty format too, but it may come from an unset shell variable.
void Consume::warn_of_empty_format(const std::string& consequence) const {
    if (format.empty() && common.format != Format::json)
        print_warning("--format is empty, so messages are not printed, but " + consequence);
}

base::Status Consume::read_shared(const std::string& name) {
    if (name.empty()) return base::invalid("--share needs the name of a group");
    for (const auto& [key, value] : common.properties)
        if (!is_connection_property(key))
            return base::invalid("-X " + key + " does not apply to --share\nLeave it out.");
    if (!from.empty())
        return base::invalid(
            "a share group resumes at its start offsets\nTo set them: moldau group seek " +
            shell_quoted(name) + " " + (topics.are_patterns ? "TOPIC" : topics.names.front()) +
            " --share --to " + shell_quoted(from));
    ASSIGN_OR_RETURN(RecordFilter compiled, RecordFilter::compile(filter));
    if (compiled.has_conditions())
        return base::invalid(
            "a filter would take messages from the queue without printing them\nTo search the "
            "topic, leave out --share.");
    ASSIGN_OR_RETURN(const auto found, find_partitions());
    ShareOptions options{.group = name, .topics = topics_of(found), .exit_when_idle = exit_at_end};
    if (acknowledgement == "release") options.outcome = Acknowledgement::release;
    if (acknowledgement == "reject") options.outcome = Acknowledgement::reject;
    ASSIGN_OR_RETURN(auto decoder, make_decoder());
    warn_of_empty_format("they are still acknowledged");
    ignore_closed_pipes();
    Signals signals;
    RecordPrinter printer(std::move(compiled), common.format, format, std::move(decoder));
    return consume_shared(common, options, printer, signals, limits);
}

base::Status Consume::run() {
    RETURN_IF_ERROR(check_record_format(format, share_group.has_value()));
    if (has_timeout) limits.idle_seconds = common.timeout_seconds;
    if (share_group) return read_shared(*share_group);
    ASSIGN_OR_RETURN(ReadRange range, parse_range());
    if (by_timestamp) RETURN_IF_ERROR(filter_by_timestamp(range));
    ASSIGN_OR_RETURN(RecordFilter compiled, RecordFilter::compile(filter));
    ASSIGN_OR_RETURN(range.partitions, find_partitions());
    ASSIGN_OR_RETURN(auto decoder, make_decoder());
    if (!group.empty()) warn_of_empty_format("the group's offsets are still committed");
    if (!group.empty() && !from.empty()) note_committed_offsets(range.partitions);
    ignore_closed_pipes();  // `| head` must not keep it from leaving its group
    Signals signals;        // before librdkafka starts its threads
    ASSIGN_OR_RETURN(const RdKafka consumer, make_consumer(range));
    RecordPrinter printer(std::move(compiled), common.format, format, std::move(decoder));
    base::Status status = read(consumer.get(), range, printer, signals);
    if (group.empty()) return status;
    const rd_kafka_resp_err_t error = rd_kafka_consumer_close(consumer.get());  // commits
    if (status.ok() && error != RD_KAFKA_RESP_ERR_NO_ERROR)
        return rd_failure(error, "can't commit what was read");
    return status;
}

void add_record_filter_options(CLI::App& command, FilterOptions& filter) {
    command
        .add_option("--grep", filter.grep,
                    "Only messages with this regular expression in key, value or a header")
        ->type_name("PATTERN");
    command
        .add_option("--value", filter.value,
                    "Only messages with this regular expression in the value")
        ->type_name("PATTERN");
    command.add_flag("-i,--ignore-case", filter.ignore_case,
                     "--grep and --value ignore letter case");
    command.add_flag("-F,--fixed-strings", filter.fixed_strings,
                     "--grep and --value are plain text");
    // With an optional as its target, CLI11 would treat an empty key as no filter.
    command.add_option_function<std::string>(
        "-k,--key", [&filter](const std::string& key) { filter.key = key; },
        "Only messages with exactly this key");
    each_once(command.add_option("-H,--header", filter.headers,
                                 "Only messages with this header, NAME or NAME=VALUE; any number "
                                 "of times"));
}

void add_decode_options(CLI::App& command, Consume& consume) {
    CLI::Option* decode = command
                              .add_option("--decode", consume.decode,
                                          "Print this as JSON where it starts with the id of an "
                                          "Avro, Protobuf or JSON schema")
                              ->type_name("PART")
                              ->check(CLI::IsMember({"value", "key", "all"}));
    add_registry_option(command, consume.registry_urls);
    command.add_option("--context", consume.context, "The registry's context that has the ids")
        ->needs(decode);
}

/// After the options that it excludes.
void add_share_options(CLI::App& command, Consume& consume) {
    CLI::Option* share =
        command
            .add_option_function<std::string>(
                "--share", [&consume](const std::string& name) { consume.share_group = name; },
                "Share group to join, which reads the topics as a queue")
            ->type_name("GROUP");
    for (const char* other : {"--group", "--partition", "--until", "--by-timestamp", "--isolation"})
        share->excludes(other);
    command
        .add_option("--ack", consume.acknowledgement,
                    "With --share: how printed messages are acknowledged")
        ->check(CLI::IsMember({"accept", "release", "reject"}))
        ->capture_default_str()
        ->needs(share);
}

}  // namespace

void add_consume(CLI::App& app, Chosen& chosen) {
    auto [command, consume] =
        add_command<Consume>(app, chosen, "consume", "Print or search the messages of topics");
    add_bootstrap_option(*command, consume->common, /*uses_librdkafka=*/true);
    add_format_option(*command, consume->common);
    consume->topics.add_options(*command)->required();
    each_once(command->add_option("-p,--partition", consume->partitions,
                                  "Only this one, any number of times"))
        ->check(at_least(0));
    command
        ->add_option("--from", consume->from,
                     std::string(position_help) +
                         " (default: beginning; a group resumes at its committed offsets)")
        ->type_name("POSITION");
    command
        ->add_option("--until", consume->until, "Stop before this position, or at the present end")
        ->type_name("POSITION");
    command->add_flag(
        "--by-timestamp", consume->by_timestamp,
        "Check each message's timestamp against --from and --until; reads to the end");
    command->add_flag("-e,--exit", consume->exit_at_end, "Stop at the end of the topic");
    command
        ->add_option("-n,--count", consume->limits.count, "Stop after printing this many messages")
        ->check(at_least(1));
    add_record_filter_options(*command, consume->filter);
    command->add_option("-g,--group", consume->group,
                        "Consumer group to join; its offsets are committed");
    command
        ->add_option("--isolation", consume->isolation,
                     "read_uncommitted includes open and aborted transactions")
        ->check(CLI::IsMember({"read_committed", "read_uncommitted"}))
        ->capture_default_str();
    add_share_options(*command, *consume);
    add_decode_options(*command, *consume);
    command->add_option("-f,--format", consume->format, std::string(record_format_help))
        ->capture_default_str();
    add_timeout_option(*command, consume->common,
                       "Seconds without a message after which to give up with exit code 4");
    // Unless it is given, the command waits for messages without a limit.
    command->get_option("--timeout")
        ->default_str("")
        ->each([options = consume.get()](const std::string&) { options->has_timeout = true; });
}

}  // namespace cli
