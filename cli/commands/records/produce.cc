#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <iostream>
#include <nlohmann/json.hpp>
#include <optional>

#include "cli/client/kafka_client.h"
#include "cli/cluster/topics.h"
#include "cli/commands/schemas/schema.h"
#include "cli/records/record_sender.h"
#include "cli/schemas/record_codec.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/progress.h"
#include "cli/terminal/prompt.h"
#include "common/base/text_file.h"

namespace cli {
namespace {

/// The keys, or the values, of the input.
struct ProducedPart {
    std::string name;
    SchemaChoice choice = {};
    std::optional<FieldEncoder> encoder = {};  // opened when it is needed

    bool has_schema() const { return !choice.schema.empty(); }
};

struct Produce {
    Common common;
    std::string topic;
    std::vector<std::string> files;
    std::string input = "lines";
    std::vector<std::string> ignored;  // fields of JSON records
    std::optional<std::string> key;
    std::string key_separator;
    bool empty_as_null = false;
    std::vector<std::string> header_texts;
    std::optional<int32_t> partition;
    std::string acks = "all";
    std::string compression = "none";
    std::optional<int32_t> batch;
    ProducedPart keys{"key"};
    ProducedPart values{"value"};
    std::string registry_urls;
    std::string context;

    base::Status run();

  private:
    base::Status parse_options();
    base::Status find_limits();
    base::Status open_encoder(ProducedPart& part) const;
    base::Status encode(ProducedPart& part, const std::optional<SchemaTag>& tag,
                        std::optional<std::string>& bytes) const;
    RdConfig config() const;
    base::Status send_files(RecordSender& sender);
    base::Status send_lines(RecordSender& sender);
    base::Status send_line(RecordSender& sender, std::string line, int64_t number);
    base::Status send(RecordSender& sender, InputRecord record, int64_t number);
    /// "line 3", or the name of the third file.
    std::string origin(int64_t number) const;
    base::Result<InputRecord> text_record(std::string line) const;
    base::Result<InputRecord> json_record(const std::string& line);
    void warn_of_format(const std::string& first_line) const;
    base::Status not_acknowledged(const Deliveries& deliveries) const;
    void print(const Deliveries& deliveries) const;

    std::vector<InputRecord::Header> headers_;
    TopicLimits limits_;
    int64_t zero_timestamps_ = 0;
    bool has_timestamp_in_seconds_ = false;
};

base::Status Produce::run() {
    RETURN_IF_ERROR(parse_options());
    RETURN_IF_ERROR(find_limits());
    for (ProducedPart* part : {&keys, &values})
        if (part->has_schema()) RETURN_IF_ERROR(open_encoder(*part));
    RecordSender sender(topic);
    RETURN_IF_ERROR(sender.open(config()));
    std::ios::sync_with_stdio(false);
    const base::Status sent = files.empty() ? send_lines(sender) : send_files(sender);
    sender.flush();
    print(sender.deliveries());
    if (limits_.partitions == 0 && sender.deliveries().produced > 0)
        print_note("there was no topic '" + topic + "'; it has been created");
    if (zero_timestamps_ > 0)
        print_warning(counted(zero_timestamps_, "message") +
                      " with timestamp 0 got the current time: librdkafka can't send 0");
    if (has_timestamp_in_seconds_)
        print_warning(
            "a timestamp looks like seconds; as milliseconds it is in 1970, so retention may "
            "delete its message");
    RETURN_IF_ERROR(sent);
    return sender.deliveries().failed == 0 ? base::ok() : not_acknowledged(sender.deliveries());
}

base::Status Produce::parse_options() {
    if (input == "json" && !key_separator.empty())
        return base::invalid("JSON records have their own keys\nLeave out --key-separator.");
    if (input != "json" && !ignored.empty())
        return base::invalid("--ignore names fields of JSON records\nAdd --input json.");
    for (const std::string& text : header_texts) {
        const size_t equals = text.find('=');
        if (equals == std::string::npos)
            return base::invalid("'" + text + "' is not a header: NAME=VALUE");
        headers_.push_back({text.substr(0, equals), text.substr(equals + 1)});
    }
    return base::ok();
}

/// Also fails at once without a broker, where librdkafka would retry until the timeout.
base::Status Produce::find_limits() {
    ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
    ASSIGN_OR_RETURN(limits_, client.retry([&] { return topic_limits(client, topic); }));
    if (partition && limits_.partitions > 0 && *partition >= limits_.partitions)
        return no_such_partition(topic, *partition, limits_.partitions);
    return base::ok();
}

base::Status Produce::open_encoder(ProducedPart& part) const {
    ASSIGN_OR_RETURN(RegistryClient client, RegistryClient::connect(common, registry_urls));
    ASSIGN_OR_RETURN(part.encoder, FieldEncoder::open(std::move(client), part.choice, part.name,
                                                      topic, parse_context(context)));
    return base::ok();
}

base::Status Produce::encode(ProducedPart& part, const std::optional<SchemaTag>& tag,
                             std::optional<std::string>& bytes) const {
    if (!bytes || (!tag && !part.has_schema())) return base::ok();
    if (!part.encoder) RETURN_IF_ERROR(open_encoder(part));
    ASSIGN_OR_RETURN(bytes, part.encoder->encode(*bytes, tag));
    return base::ok();
}

RdConfig Produce::config() const {
    RdConfig out(common);
    const std::string timeout_ms = std::to_string(common.timeout().count());
    out.set("acks", acks)
        .set("compression.type", compression)
        .set("message.timeout.ms", timeout_ms)
        .set("topic.metadata.propagation.max.ms", timeout_ms)
        .set("linger.ms", "5");
    // Retries must not make duplicates or change the order.
    if (acks == "all") out.set("enable.idempotence", "true");
    if (batch) out.set("batch.num.messages", std::to_string(*batch));
    // The topic's limit applies to batches, and librdkafka doesn't split one that is rejected.
    // Its batch.size leaves out the batch header, and compression may add bytes.
    constexpr int64_t default_batch_bytes = 1'000'000, overhead_bytes = 256;
    if (limits_.max_message_bytes)
        out.set("batch.size",
                std::to_string(std::clamp<int64_t>(*limits_.max_message_bytes - overhead_bytes, 1,
                                                   default_batch_bytes)));
    return out;
}

std::string Produce::origin(int64_t number) const {
    if (files.empty()) return "line " + std::to_string(number);
    const std::string& path = files.at(static_cast<size_t>(number - 1));
    return path == "-" ? "standard input" : path;
}

base::Status Produce::send_files(RecordSender& sender) {
    int64_t number = 0;
    for (const std::string& path : files) {
        ++number;
        auto bytes = read_whole_input(path, RecordSender::max_record_bytes);
        const base::Status sent =
            bytes.ok() ? send(sender, {.value = *std::move(bytes)}, number) : bytes.status();
        if (!sent.ok()) return {sent.code(), origin(number) + ": " + base::message(sent)};
    }
    return base::ok();
}

base::Status Produce::send_lines(RecordSender& sender) {
    using std::chrono::steady_clock;
    LineReader lines(std::cin, RecordSender::max_record_bytes);
    Progress progress;
    const bool shows_progress = isatty(STDERR_FILENO) == 1 && isatty(STDIN_FILENO) != 1;
    auto next_progress = steady_clock::now() + std::chrono::seconds(2);
    while (true) {
        ASSIGN_OR_RETURN(std::optional<std::string> line, lines.next());
        if (!line) return base::ok();
        if (lines.number() == 1) warn_of_format(*line);
        if (const base::Status sent = send_line(sender, *std::move(line), lines.number());
            !sent.ok())
            return {sent.code(), origin(lines.number()) + ": " + base::message(sent)};
        if (!shows_progress || steady_clock::now() < next_progress) continue;
        next_progress = steady_clock::now() + std::chrono::milliseconds(200);
        progress.tell("produced " + counted(sender.deliveries().produced, "message"), std::nullopt);
    }
}

base::Status Produce::send_line(RecordSender& sender, std::string line, int64_t number) {
    const bool is_json = input == "json";
    const bool skips_blanks = is_json || (values.has_schema() && !empty_as_null);
    if (skips_blanks && base::trimmed(line).empty()) return base::ok();
    ASSIGN_OR_RETURN(InputRecord record,
                     is_json ? json_record(line) : text_record(std::move(line)));
    return send(sender, std::move(record), number);
}

base::Status Produce::send(RecordSender& sender, InputRecord record, int64_t number) {
    if (key) {
        record.key = key;
        record.key_schema.reset();
    }
    if (partition) record.partition = partition;
    record.headers.insert(record.headers.end(), headers_.begin(), headers_.end());
    if (empty_as_null && record.value == "") record.value.reset();
    RETURN_IF_ERROR(encode(keys, record.key_schema, record.key));
    RETURN_IF_ERROR(encode(values, record.value_schema, record.value));
    return sender.send(record, number);
}

base::Result<InputRecord> Produce::text_record(std::string line) const {
    if (key_separator.empty()) return InputRecord{.value = std::move(line)};
    std::string_view separator = key_separator;
    // As in kcat. A line that has the two characters themselves is split at those.
    if (separator == "\\t" && line.find(separator) == std::string::npos) separator = "\t";
    const size_t at = line.find(separator);
    if (at == std::string::npos)
        return base::precondition("no '" + key_separator + "' between key and value");
    return InputRecord{.key = line.substr(0, at), .value = line.substr(at + separator.size())};
}

base::Result<InputRecord> Produce::json_record(const std::string& line) {
    auto record = parse_record_json(line, {keys.has_schema(), values.has_schema()});
    if (!record.ok())
        return base::precondition(
            base::message(record.status()) +
            "\n--input json reads what moldau consume -o json writes. To send each line as a "
            "value, leave it out.");
    const auto ignores = [&](const char* field) { return std::ranges::count(ignored, field) > 0; };
    if (ignores("timestamp")) record->timestamp.reset();
    if (record->timestamp == 0) ++zero_timestamps_;
    constexpr base::TimestampMs min_seconds = 1'000'000'000, max_seconds = 10 * min_seconds;
    has_timestamp_in_seconds_ |=
        record->timestamp >= min_seconds && record->timestamp < max_seconds;
    if (ignores("partition") || partition || limits_.partitions == 1) record->partition.reset();
    if (!record->partition || *record->partition < limits_.partitions) return record;
    return base::not_found(
        "the message is from partition " + std::to_string(*record->partition) + ", but " +
        (limits_.partitions == 0
             ? "there is no topic '" + topic + "'"
             : "'" + topic + "' has only " + counted(limits_.partitions, "partition")) +
        "\nUse a topic with as many partitions as the source (moldau topic create --partitions), "
        "or partition by key: --ignore partition");
}

void Produce::warn_of_format(const std::string& first_line) const {
    if (first_line.starts_with("\xFF\xFE") || first_line.starts_with("\xFE\xFF"))
        print_warning(
            "the input looks like UTF-16, and is not converted; iconv -f UTF-16 does that");
    if (input != "json" && first_line.starts_with(R"({"topic":)") &&
        parse_record_json(first_line).ok())
        print_warning("each line becomes a value; to copy keys and headers, add --input json");
}

base::Status Produce::not_acknowledged(const Deliveries& deliveries) const {
    const std::string what =
        counted(deliveries.failed, "message") + (deliveries.failed == 1 ? " was" : " were") +
        " not acknowledged by '" + topic + "' (" + (deliveries.failed == 1 ? "" : "the first is ") +
        origin(deliveries.first_failed_line) + ")";
    // Without a producer id, librdkafka only reports that it has purged its queue.
    if (!limits_.may_write)
        return failure(kafka::ErrorCode::topic_authorization_failed, "writing needs WRITE", what);
    // librdkafka's batches are valid, but it drops the broker's reason for rejecting a record.
    if (deliveries.first_error == RD_KAFKA_RESP_ERR_INVALID_RECORD && limits_.only_compacted &&
        !deliveries.first_failure_has_key)
        return base::precondition(
            what +
            ": this topic is compacted, and each message needs a key\n"
            "One for all lines: --key KEY. One in each line, as in key:value: --key-separator :");
    const base::Status why = rd_failure(deliveries.first_error, what);
    std::string advice =
        "Whether its partitions have leaders, and replicas in sync: moldau topic describe " + topic;
    if (deliveries.first_error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
        advice =
            "To raise the limit" +
            (limits_.max_message_bytes ? " of " + bytes_text(*limits_.max_message_bytes) : "") +
            ": moldau topic alter " + topic + " --set max.message.bytes=BYTES";
    if (deliveries.first_error == RD_KAFKA_RESP_ERR_INVALID_RECORD)
        advice =
            "A topic with schema validation needs records that fit a registered schema: "
            "--value-schema latest. A compacted topic needs keys: --key KEY";
    if (deliveries.first_error == RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP)
        advice = "To give them the current time: --ignore timestamp";
    if (deliveries.first_error == RD_KAFKA_RESP_ERR_POLICY_VIOLATION)
        advice =
            "The copy of a link is read-only until it is promoted. To see links: moldau link list";
    return {why.code(), base::message(why) + "\n" + advice};
}

void Produce::print(const Deliveries& deliveries) const {
    if (common.format == Format::json) {
        nlohmann::ordered_json partitions = nlohmann::ordered_json::object();
        for (const auto& [p, count] : deliveries.by_partition)
            partitions[std::to_string(p)] = count;
        print_json({{"topic", topic},
                    {"produced", deliveries.produced},
                    {"failed", deliveries.failed},
                    {"partitions", partitions}});
        return;
    }
    std::printf("produced %s to %s\n", counted(deliveries.produced, "message").c_str(),
                topic.c_str());
}

void add_encoding_options(CLI::App& command, ProducedPart& part) {
    const std::string flag = "--" + part.name;
    CLI::Option* schema =
        command
            .add_option(flag + "-schema", part.choice.schema,
                        "Encode each " + part.name +
                            " from JSON with this schema: latest, a version, or id:ID")
            ->type_name("SCHEMA");
    command
        .add_option(flag + "-subject", part.choice.subject,
                    "The subject of that version (default: TOPIC-" + part.name + ")")
        ->type_name("SUBJECT")
        ->needs(schema);
    command
        .add_option(flag + "-message", part.choice.message,
                    "The Protobuf message (default: the schema's first)")
        ->type_name("NAME")
        ->needs(schema);
}

}  // namespace

void add_produce(CLI::App& app, Chosen& chosen) {
    auto [command, produce] =
        add_command<Produce>(app, chosen, "produce",
                             "Send the lines of standard input, or whole files, one message each");
    add_bootstrap_option(*command, produce->common, /*uses_librdkafka=*/true);
    add_format_option(*command, produce->common);
    add_timeout_option(*command, produce->common);
    command->add_option("TOPIC", produce->topic, "Name")->required();
    command
        ->add_option("--input", produce->input,
                     "What a line is: a value, or a message as consume -o json writes it")
        ->check(CLI::IsMember({"lines", "json"}))
        ->capture_default_str();
    each_once(command->add_option("--ignore", produce->ignored,
                                  "Don't copy this field of JSON input; any number of times"))
        ->check(CLI::IsMember({"partition", "timestamp"}));
    auto* key = command->add_option("-k,--key", produce->key, "The key of every message");
    command
        ->add_option("-K,--key-separator", produce->key_separator,
                     "Separator between key and value in each line")
        ->excludes(key);
    each_once(command->add_option("--file", produce->files,
                                  "Send this file unchanged as one message, or all of standard "
                                  "input for -; any number of times"))
        ->excludes("--input")
        ->excludes("--key-separator");
    command->add_flag("-Z,--tombstone", produce->empty_as_null,
                      "Send an empty value as null, which deletes its key in a compacted topic");
    each_once(command->add_option("-H,--header", produce->header_texts,
                                  "NAME=VALUE on every message, any number of times"));
    command
        ->add_option("-p,--partition", produce->partition,
                     "Only to this partition (default: by key)")
        ->check(at_least(0));
    command
        ->add_option("--acks", produce->acks,
                     "Replicas that acknowledge a message: all in sync, the leader, none")
        ->check(CLI::IsMember({"all", "1", "0"}))
        ->capture_default_str();
    command->add_option("--compression", produce->compression, "Compression of batches")
        ->check(CLI::IsMember({"none", "gzip", "snappy", "lz4", "zstd"}))
        ->capture_default_str();
    constexpr int max_messages = 1'000'000;
    command->add_option("--batch", produce->batch, "Maximum number of messages in a batch")
        ->check(CLI::Range(1, max_messages));
    add_encoding_options(*command, produce->values);
    add_encoding_options(*command, produce->keys);
    add_registry_option(*command, produce->registry_urls);
    command->add_option("--context", produce->context,
                        "The registry's context of subjects and ids");
}

}  // namespace cli
