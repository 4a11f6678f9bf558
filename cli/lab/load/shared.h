#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/client/rdkafka.h"
#include "cli/lab/checker/history_files.h"
#include "cli/lab/load/program_records.h"
#include "cli/lab/load/tally.h"
#include "cli/terminal/common.h"
#include "common/base/bytes.h"

namespace lab::load {

using RdError = std::unique_ptr<rd_kafka_error_t, cli::Destroy<rd_kafka_error_destroy>>;
using RdGroupMetadata = std::unique_ptr<rd_kafka_consumer_group_metadata_t,
                                        cli::Destroy<rd_kafka_consumer_group_metadata_destroy>>;

/// A group member that is destroyed without leaving its group, and so without callbacks.
struct DestroyWithoutClose {
    void operator()(rd_kafka_t* client) const {
        rd_kafka_destroy_flags(client, RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE);
    }
};

/// The kind of client that produces to a topic.
enum class Use : uint8_t {
    plain,          // producers without transactions
    transactional,  // transactional producers
    transformed,    // transformers: one output for each transactional message
    compacted,      // key writers and transactional producers
};

/// How Moldau's own client connects over gRPC.
struct GrpcAccess {
    std::string brokers;   // comma-separated HOST:PORT of controller listeners
    std::string trusted;   // a PEM file with the CA of the brokers' certificates; empty: no TLS
    std::string identity;  // a PEM file with the client's certificate and key
};

inline constexpr int32_t queue_delivery_limit = 4;

struct Options {
    cli::Common common;
    /// If set, all non-transactional clients are Moldau's own instead of librdkafka.
    std::optional<GrpcAccess> native;
    bool python = false;  // with `native`: the Python client instead of the C++ one
    std::vector<std::string> topics;
    std::vector<std::string> transactional_topics;
    std::vector<std::string> transformed_topics;
    std::vector<std::string> compacted_topics;
    /// If set, a group of both protocols and a share group also read the first topic. The share
    /// group must be configured with this topic, which has one partition, and with
    /// queue_delivery_limit.
    std::string dead_letter_topic;
    std::map<std::string, int32_t> partitions;  // the count of each topic; empty: query a broker
    std::string history;
    std::string groups;  // the prefix of group names
    uint64_t run = 1;
    uint32_t producers = 2;
    uint32_t consumers = 2;  // without a group; each reads everything
    uint32_t members = 2;    // in one group
    uint32_t transactional_producers = 2;
    uint32_t transformers = 2;  // in another group
    std::string acks = "all";
    uint32_t rate = 500;  // values per second, over all producers
    uint32_t payload_bytes = 200;
    double timeout_seconds = 120;  // for the last responses, and again for the final read
    bool watch_ends = true;        // a client polls the partitions' end offsets
    bool churn = false;            // topics are created, expanded and deleted meanwhile
    bool imitations = false;       // values imitate the brokers' storage formats
    bool removal = false;          // retention or DeleteRecords may remove old records
    std::vector<std::string> set;  // key=value for every client
    bool verbose = true;           // logs the clients' errors to standard error
    /// If set, one producer sends these records to the first topic, for a user's program.
    std::shared_ptr<ProgramRecords> program;

    /// The name of the first topic in reports.
    std::string shown_topic() const { return program ? topics.front() : "lab"; }
    /// The name of the group whose members are of that kind.
    std::string group(const std::string& kind) const;
};

struct Partition {
    std::string topic;
    int32_t number = 0;
    Use use = Use::plain;
};

/// The start and end offset of each partition; both -1 if they are unknown.
using Ends = std::vector<std::pair<int64_t, int64_t>>;

/// Counts of values by outcome.
struct Counts {
    std::atomic<uint64_t> sent{0}, acknowledged{0}, in_doubt{0}, refused{0};
};

/// The state that all clients of a load share.
struct Shared {
    Options options;
    HistoryFile& history;
    std::vector<Partition> partitions;
    std::vector<Tally> tallies;               // by partition
    LatencyCounter latencies;                 // of acknowledgements
    LatencyCounter pauses;                    // stalls of partitions, of at least least_gap_ns
    std::atomic<bool> no_more_sends{false};   // does not apply to transformers
    std::atomic<bool> given_up{false};        // all waits are abandoned
    std::atomic<bool> cluster_lost{false};    // members neither commit nor leave their group
    std::atomic<bool> no_more_input{false};   // transformers stop at `input_ends`
    std::atomic<bool> end{false};             // stops members and watchers
    std::atomic<bool> read_all{false};        // consumers stop once they have read up to `ends`
    std::atomic<bool> queue_finished{false};  // stops the share group's members
    /// Set once, before `no_more_input` and `read_all` respectively. They may be missing if the
    /// load is `given_up`.
    Ends input_ends, ends;
    std::vector<uint64_t> next_values;  // by process; outlives a plain producer's restart
    /// By process: members of a lost cluster. Destroying one waits until its last commit expires.
    std::vector<std::unique_ptr<rd_kafka_t, DestroyWithoutClose>> abandoned_members;
    Counts plain, transactional, transformed, keys;
    std::atomic<uint64_t> committed{0}, aborted{0}, commits_in_doubt{0};  // transactions
    std::atomic<uint64_t> polled{0};
    std::atomic<uint64_t> fatal{0};  // producers that had to be recreated
    /// Clients that were abandoned, or, except for librdkafka, did not reach the end in time.
    std::atomic<uint64_t> stuck{0};

    /// A partition's number in the history, or `partitions.size()` if it is not one of the load's.
    uint32_t number_of(std::string_view topic, int32_t partition) const;
    std::vector<uint32_t> partitions_for(Use) const;
    /// A client configuration with the settings from the command line.
    cli::RdConfig config() const;
    /// Creates a client from such a configuration, which must be valid.
    cli::RdKafka make_client(cli::RdConfig, rd_kafka_type_t) const;
    bool idempotent() const { return options.acks == "all"; }
    /// The deadline of a wait that starts now, and whether such a wait should end.
    std::chrono::steady_clock::time_point deadline() const;
    bool is_over(std::chrono::steady_clock::time_point deadline) const;
    /// Prints a line to standard error if the load is verbose.
    void log(const std::string& line) const;
};

enum class Isolation : uint8_t { committed, uncommitted };
/// A consumer that is assigned its partitions explicitly, and reports their ends.
cli::RdKafka make_consumer(Shared&, Isolation = Isolation::committed);

/// Sends values until `no_more_sends`, then waits for the last responses.
void produce(Shared&, uint32_t process);
/// The same in transactions. Some are aborted, and some are left to a successor.
void transact(Shared&, uint32_t process);
/// Writes and deletes keys.
void write_keys(Shared&, uint32_t process);
/// Produces one value for each transactional message, and commits it together with the offset.
void transform(Shared&, uint32_t process);
/// Reads every partition from its start, and stops at `ends` after `read_all`.
void consume(Shared&, uint32_t process);
/// Collects the committed output of a user's program.
void read_program_output(Shared&, uint32_t process);
/// Consumes as a member of the group, and commits its offsets.
void consume_in_group(Shared&, uint32_t process);
/// The same in a group of both protocols, as a member of the classic one or of KIP-848.
void consume_as_classic_member(Shared&, uint32_t process);
void consume_as_heartbeat_member(Shared&, uint32_t process);
/// Acquires records in the share group, and accepts, releases or rejects them.
void consume_queue(Shared&, uint32_t process);
/// Waits until the share group has finished, and then reads its dead letters.
void finish_queue(Shared&, uint32_t process);
/// Polls the end offsets of partitions.
void watch_ends(Shared&, uint32_t process);
/// Creates topics, adds partitions to them, and deletes them.
void churn(Shared&, uint32_t process);

// These two set their result before they close their clients, which may block.
/// Finds each partition's start offset and last stable offset, once no transaction is open or all
/// should have timed out.
void find_all_ends(Shared&, std::promise<Ends>& result);
/// Reads all partitions up to `ends`. The result is false if any of them times out.
void drain(Shared&, uint32_t process, std::promise<bool>& result);

/// A message as it was received, from any client.
struct ReadMessage {
    uint32_t partition = 0;  // its number in the history
    int64_t offset = -1;
    std::optional<base::View> key, value;
};
ReadMessage read_message(uint32_t partition, const rd_kafka_message_t& message);
void record_message(Shared&, uint32_t process, Op op, const ReadMessage& message);
void record_poll_error(Shared&, uint32_t process, int code = 0);
/// The next message or end of a partition, or null after `wait_ms`. Records errors.
cli::RdMessage poll_consumer(Shared&, uint32_t process, const cli::RdKafka&, int wait_ms);
/// Records a commit of offsets, by partition, for a client that does not expose its generation.
void record_commit(Shared&, uint32_t process, const std::map<uint32_t, int64_t>& offsets, Phase,
                   int64_t code = 0);

}  // namespace lab::load
