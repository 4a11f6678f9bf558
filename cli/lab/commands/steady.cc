#include <algorithm>
#include <charconv>
#include <cinttypes>
#include <cstdio>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>

#include "cli/client/kafka_client.h"
#include "cli/client/rdkafka.h"
#include "cli/cluster/offsets.h"
#include "cli/lab/commands/lab.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/signals.h"

namespace lab {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

struct Steady {
    cli::Common common;
    std::string topic;
    int32_t rate = 100;  // messages a second
    std::optional<double> seconds;

    base::Status run() const;
};

/// How often something happened, and how long after the sending at most.
struct Tally {
    int64_t count = 0;
    milliseconds slowest{0};

    void add(Clock::time_point sent) {
        ++count;
        slowest = std::max(slowest, std::chrono::duration_cast<milliseconds>(Clock::now() - sent));
    }
};

/// Sends numbered messages and reads them back, on one thread.
class Flow {
  public:
    Flow(const Steady& options, cli::Signals& signals) : options_(options), signals_(signals) {}

    /// The first message, with which the topic is there, and the place to read from.
    base::Status begin();
    /// Until a signal comes or the time is over.
    base::Status go_on();
    /// Waits for what is still under way; fails if messages were refused, lost or doubled.
    base::Status end();

  private:
    struct Message {
        Clock::time_point sent;
        bool acknowledged = false, refused = false, read = false;
    };

    base::Status make_producer();
    base::Status send(int32_t partition);
    void answered(const rd_kafka_message_t&);
    void received(const rd_kafka_message_t&);
    void turn();
    void forget_if_done(std::map<int64_t, Message>::iterator);
    void tell(double since_seconds);
    void print_totals() const;

    const Steady& options_;
    cli::Signals& signals_;
    // Its time tells this run's messages from those of others.
    const std::string run_ =
        std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
    cli::RdKafka producer_, consumer_;
    int32_t partitions_ = 1;
    int64_t sent_ = 0, refused_ = 0, doubled_ = 0;
    Tally acknowledged_, read_;                // of all time
    Tally lately_acknowledged_, lately_read_;  // since the last line
    std::map<int64_t, Message> open_;          // by number; refused ones stay: they may be read yet
};

base::Status Flow::make_producer() {
    cli::RdConfig config(options_.common);
    const std::string timeout_ms = std::to_string(options_.common.timeout().count());
    config.set("enable.idempotence", "true")
        .set("message.timeout.ms", timeout_ms)
        .set("topic.metadata.propagation.max.ms", timeout_ms)
        .set("linger.ms", "0");
    rd_kafka_conf_set_opaque(config.raw(), this);
    rd_kafka_conf_set_dr_msg_cb(config.raw(),
                                [](rd_kafka_t*, const rd_kafka_message_t* message, void* opaque) {
                                    static_cast<Flow*>(opaque)->answered(*message);
                                });
    ASSIGN_OR_RETURN(producer_, std::move(config).make(RD_KAFKA_PRODUCER));
    return base::ok();
}

base::Status Flow::begin() {
    RETURN_IF_ERROR(make_producer());
    RETURN_IF_ERROR(send(0));
    constexpr int pause_ms = 50;
    while (acknowledged_.count + refused_ == 0) {
        if (signals_.wait(milliseconds(0))) return absl::CancelledError("it was interrupted");
        rd_kafka_poll(producer_.get(), pause_ms);
    }
    if (refused_ > 0)
        return absl::DeadlineExceededError("not even the first message was acknowledged by '" +
                                           options_.topic + "'");
    open_.clear();
    acknowledged_ = lately_acknowledged_ = {};
    sent_ = 0;

    const cli::Common& common = options_.common;
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(common));
    ASSIGN_OR_RETURN(const cli::Topic topic, client.topic(options_.topic));
    partitions_ = static_cast<int32_t>(topic.partitions.size());
    ASSIGN_OR_RETURN(
        const cli::PartitionOffsets ends,
        cli::find_offsets(client, options_.topic, cli::all_partitions(topic), cli::Position{}));
    cli::RdConfig config(common);
    config.set("group.id", "moldau-lab").set("enable.auto.commit", "false");
    ASSIGN_OR_RETURN(consumer_, std::move(config).make(RD_KAFKA_CONSUMER));
    rd_kafka_poll_set_consumer(consumer_.get());
    const cli::RdPartitions list(rd_kafka_topic_partition_list_new(partitions_));
    for (const auto& [partition, offset] : ends)
        cli::rd_add(list, {options_.topic, partition}, offset);
    const rd_kafka_resp_err_t error = rd_kafka_assign(consumer_.get(), list.get());
    return error == RD_KAFKA_RESP_ERR_NO_ERROR
               ? base::ok()
               : cli::rd_failure(error, "can't read '" + options_.topic + "'");
}

base::Status Flow::send(int32_t partition) {
    const int64_t number = sent_++;
    const std::string value = run_ + " " + std::to_string(number);
    open_.emplace(number, Message{Clock::now()});
    // NOLINTBEGIN: librdkafka's variadic interface, which hands the number back with the answer
    const rd_kafka_resp_err_t error =
        rd_kafka_producev(producer_.get(), RD_KAFKA_V_TOPIC(options_.topic.c_str()),
                          RD_KAFKA_V_PARTITION(partition), RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                          RD_KAFKA_V_VALUE(const_cast<char*>(value.data()), value.size()),
                          RD_KAFKA_V_OPAQUE(reinterpret_cast<void*>(number)), RD_KAFKA_V_END);
    // NOLINTEND
    return error == RD_KAFKA_RESP_ERR_NO_ERROR
               ? base::ok()
               : cli::rd_failure(error, "can't send to '" + options_.topic + "'");
}

void Flow::answered(const rd_kafka_message_t& message) {
    const auto found = open_.find(reinterpret_cast<int64_t>(message._private));
    if (found == open_.end()) return;
    if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
        if (refused_++ == 0)
            cli::print_error("message " + std::to_string(found->first) +
                             " was not acknowledged: " + rd_kafka_err2str(message.err));
        found->second.refused = true;
        return;
    }
    found->second.acknowledged = true;
    acknowledged_.add(found->second.sent);
    lately_acknowledged_.add(found->second.sent);
    forget_if_done(found);
}

void Flow::received(const rd_kafka_message_t& message) {
    const std::string_view value(static_cast<const char*>(message.payload), message.len);
    if (!value.starts_with(run_ + " ")) return;
    int64_t number = -1;
    std::from_chars(value.data() + run_.size() + 1, value.data() + value.size(), number);
    const auto found = open_.find(number);
    if (found == open_.end() || found->second.read) {
        ++doubled_;
        return;
    }
    found->second.read = true;
    read_.add(found->second.sent);
    lately_read_.add(found->second.sent);
    forget_if_done(found);
}

void Flow::forget_if_done(std::map<int64_t, Message>::iterator message) {
    if (message->second.acknowledged && message->second.read) open_.erase(message);
}

void Flow::turn() {
    rd_kafka_poll(producer_.get(), 0);
    constexpr int wait_ms = 1;
    const cli::RdMessage message(rd_kafka_consumer_poll(consumer_.get(), wait_ms));
    // Brokers that are away come back, or others take over: librdkafka goes on by itself.
    if (message && message->err == RD_KAFKA_RESP_ERR_NO_ERROR) received(*message);
}

base::Status Flow::go_on() {
    constexpr size_t most_open = 50'000;  // librdkafka holds 100,000
    constexpr std::chrono::seconds line_every{1};
    const Clock::time_point began = Clock::now();
    Clock::time_point told = began;
    while (!signals_.wait(milliseconds(0))) {
        const Clock::time_point now = Clock::now();
        const double since = std::chrono::duration<double>(now - began).count();
        if (options_.seconds && since > *options_.seconds) break;
        while (static_cast<double>(sent_) < since * options_.rate && open_.size() < most_open)
            RETURN_IF_ERROR(send(static_cast<int32_t>(sent_ % partitions_)));
        turn();
        if (now - told < line_every) continue;
        told = now;
        tell(since);
    }
    return base::ok();
}

void Flow::tell(double since_seconds) {
    if (options_.common.format == cli::Format::table) {
        std::printf("%5.0f s  %5" PRId64 " acknowledged within %5" PRId64 " ms  %5" PRId64
                    " read within %5" PRId64 " ms\n",
                    since_seconds, lately_acknowledged_.count,
                    int64_t{lately_acknowledged_.slowest.count()}, lately_read_.count,
                    int64_t{lately_read_.slowest.count()});
        std::fflush(stdout);
    }
    lately_acknowledged_ = lately_read_ = {};
}

base::Status Flow::end() {
    const auto answered = [](const auto& one) {
        return one.second.acknowledged || one.second.refused;
    };
    const auto refused = [](const auto& one) { return one.second.refused; };
    while (!std::ranges::all_of(open_, answered)) turn();  // each message has its own time-out
    const auto deadline = options_.common.deadline();
    while (!std::ranges::all_of(open_, refused) && Clock::now() < deadline) turn();
    const int64_t lost = std::ssize(open_) - std::ranges::count_if(open_, refused);
    print_totals();
    if (refused_ + lost + doubled_ == 0) return base::ok();
    return base::data_loss(cli::counted(refused_, "message") + " not acknowledged, " +
                           std::to_string(lost) + " acknowledged but not read, " +
                           std::to_string(doubled_) + " read twice");
}

void Flow::print_totals() const {
    if (options_.common.format == cli::Format::json) {
        cli::print_json({{"sent", sent_},
                         {"acknowledged", acknowledged_.count},
                         {"refused", refused_},
                         {"read", read_.count},
                         {"doubled", doubled_},
                         {"slowest_acknowledged_ms", acknowledged_.slowest.count()},
                         {"slowest_read_ms", read_.slowest.count()}});
        return;
    }
    std::printf("%s sent; %" PRId64 " acknowledged within %" PRId64 " ms, %" PRId64
                " read within %" PRId64 " ms\n",
                cli::counted(sent_, "message").c_str(), acknowledged_.count,
                int64_t{acknowledged_.slowest.count()}, read_.count,
                int64_t{read_.slowest.count()});
}

base::Status Steady::run() const {
    cli::Signals signals;  // before librdkafka starts its threads
    Flow flow(*this, signals);
    RETURN_IF_ERROR(flow.begin());
    RETURN_IF_ERROR(flow.go_on());
    return flow.end();
}

}  // namespace

void add_steady(CLI::App& lab, cli::Chosen& chosen) {
    auto [command, steady] = cli::add_command<Steady>(
        lab, chosen, "steady",
        "Produce and consume at a steady rate, and show latencies, until Ctrl-C");
    cli::add_bootstrap_option(*command, steady->common);
    cli::add_format_option(*command, steady->common);
    cli::add_timeout_option(*command, steady->common, "Seconds that a message may take");
    command->add_option("TOPIC", steady->topic, "Name; created if it does not exist")->required();
    command->add_option("--rate", steady->rate, "Messages a second")
        ->check(CLI::Range(1, 10'000))
        ->capture_default_str();
    constexpr double a_day_seconds = 86'400;
    command->add_option("--seconds", steady->seconds, "Stop after this time")
        ->check(CLI::Range(0.1, a_day_seconds));
}

}  // namespace lab
