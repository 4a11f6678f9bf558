#pragma once
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "cli/client/rdkafka.h"
#include "cli/terminal/common.h"
#include "lab/checker/history_files.h"
#include "lab/load/tally.h"

namespace cli::load {

/// Who sends to a topic.
enum class Use : uint8_t {
    plain,          // producers without transactions
    transactional,  // transactional producers
    transformed,    // transformers: one output of each transactional message
    compacted,      // writers of keys, and transactional producers
};

/// The way in over gRPC, for Moldau's own client.
struct GrpcAccess {
    std::string brokers;   // HOST:PORT of controller listeners, with commas between them
    std::string trusted;   // a PEM file: who signs the brokers' certificates; empty: no TLS
    std::string identity;  // a PEM file with the client's certificate and key
};

struct Options {
    Common common;
    /// For all that send, read and commit without transactions; nothing: librdkafka does it.
    std::optional<GrpcAccess> native;
    bool python = false;  // with `native`: the Python client instead of the C++ one
    std::vector<std::string> topics;
    std::vector<std::string> transactional_topics;
    std::vector<std::string> transformed_topics;
    std::vector<std::string> compacted_topics;
    std::map<std::string, int32_t> partitions;  // of each topic; empty: a broker is asked
    std::string history;
    std::string groups;  // what the names of groups begin with
    uint64_t run = 1;
    uint32_t producers = 2;
    uint32_t consumers = 2;  // in no group, each reads everything
    uint32_t members = 2;    // of one group
    uint32_t transactional_producers = 2;
    uint32_t transformers = 2;  // of one group, too
    std::string acks = "all";
    uint32_t rate = 500;  // values a second, of all producers together
    uint32_t payload_bytes = 200;
    double patience_seconds = 120;  // for the last answers, and for reading everything at the end
    bool watch_ends = true;         // somebody asks for the ends of partitions
    bool churn = false;             // topics come, grow and go meanwhile
    bool imitations = false;        // values look like what brokers store around them
    bool removal = false;           // retention or DeleteRecords may take away what is old
    std::vector<std::string> set;   // key=value for every client
    bool talks = true;              // tells on standard error what clients run into

    const std::vector<std::string>& topics_for(Use) const;
    /// The name of the group with members of that kind.
    std::string group(const std::string& kind) const;
};

struct Partition {
    std::string topic;
    int32_t number = 0;
    Use use = Use::plain;
};

/// Of values.
struct Counts {
    std::atomic<uint64_t> sent{0}, acknowledged{0}, in_doubt{0}, refused{0};
};

/// What all clients of a load share.
struct Shared {
    Options options;
    lab::HistoryFile& history;
    std::vector<Partition> partitions;
    std::vector<Tally> tallies;              // of each partition
    LatencyCounter latencies;                // of acknowledgements
    LatencyCounter pauses;                   // of partitions, from lab::least_gap_ns on
    std::atomic<bool> no_more_sends{false};  // but for transformers
    std::atomic<bool> given_up{false};       // nobody waits for anything any more
    std::atomic<bool> no_more_input{false};  // they stop once they have committed up to `ends`
    std::atomic<bool> end{false};            // for members and the watchers
    std::atomic<bool> read_all{false};       // consumers stop once they have read up to `ends`
    /// Of each partition: start and end. Set before `no_more_input` and `read_all`, but for a load
    /// that is `given_up`: that may have none.
    std::vector<std::pair<int64_t, int64_t>> ends;
    Counts plain, transactional, transformed, keys;
    std::atomic<uint64_t> committed{0}, aborted{0}, commits_in_doubt{0};  // transactions
    std::atomic<uint64_t> polled{0};
    std::atomic<uint64_t> fatal{0};  // producers that had to be made anew
    /// Consumers and members with Moldau's own client that did not get to the end in time.
    std::atomic<uint64_t> stuck{0};

    /// The number of a partition in the history; `partitions.size()` if it is of another topic.
    uint32_t number_of(std::string_view topic, int32_t partition) const;
    std::vector<uint32_t> partitions_for(Use) const;
    /// A client's configuration with what was asked for on the command line.
    RdConfig config() const;
    bool idempotent() const { return options.acks == "all"; }
    /// Until when something that begins now is waited for, and whether to wait no longer.
    std::chrono::steady_clock::time_point deadline() const;
    bool is_over(std::chrono::steady_clock::time_point deadline) const;
    /// To people, if somebody is to hear of it.
    void tell(const std::string& line) const;
};

/// Sends values until there shall be no more, then waits for the last answers.
void produce(Shared&, uint32_t process);
/// The same in transactions. Some are aborted, and some are left to a successor.
void transact(Shared&, uint32_t process);
/// Writes and deletes keys.
void write_keys(Shared&, uint32_t process);
/// Makes one value of each transactional message, and commits it together with the offset.
void transform(Shared&, uint32_t process);
/// Reads every partition from its start; after `read_all` up to the ends.
void consume(Shared&, uint32_t process);
/// Takes part in the group, and commits what it was given.
void take_part(Shared&, uint32_t process);
/// Asks for the ends of partitions.
void watch_ends(Shared&, uint32_t process);
/// Makes topics, adds partitions to them, deletes them.
void churn(Shared&);

/// The start of each partition and its last stable offset, once no transaction is open any more, or
/// none should be; both -1 where that is not told in time.
std::vector<std::pair<int64_t, int64_t>> ends_of_all(Shared&);
/// Reads all partitions up to `ends`; false if that did not come about in time for one of them.
bool drain(Shared&, uint32_t process);

/// A message as it was received, whatever the client.
struct ReadMessage {
    uint32_t partition = 0;  // by its number in the history
    int64_t offset = -1;
    std::optional<base::View> key, value;
};
ReadMessage read_message(uint32_t partition, const rd_kafka_message_t& message);
void note_message(Shared&, uint32_t process, lab::Op op, const ReadMessage& message);

}  // namespace cli::load
