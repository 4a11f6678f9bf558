#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "cli/cluster/overview.h"
#include "cli/cluster/transactions.h"
#include "cli/links/link_requests.h"
#include "cli/partitions/moves.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "common/io/shard.h"
#include "common/kafka/messages/write_txn_markers.h"

namespace cli {
namespace {

constexpr int64_t ms_per_second = 1000;
constexpr const char* may_be_coordinated =
    " may still have a coordinator, as not all of them could be asked\nTo see which has no leader: "
    "moldau topic describe __transaction_state";

/// The time elapsed since `time` by this machine's clock, such as "12 s".
std::string since_text(base::TimestampMs time) {
    if (time < 0) return "-";
    return std::to_string(std::max<int64_t>(0, io::wall_clock() - time) / ms_per_second) + " s";
}

Json json_of(const OpenTransaction& txn) {
    return {{"topic", txn.partition.first}, {"partition", txn.partition.second},
            {"producer", txn.producer_id},  {"epoch", txn.producer_epoch},
            {"start", txn.start},           {"last_write_ms", txn.last_write}};
}

struct TransactionList {
    static constexpr double hanging_after_seconds = 10;

    Common common;
    std::vector<std::string> states;
    std::optional<double> open_for_seconds;
    bool hanging = false;
    std::vector<std::string> topics;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        return hanging ? show_hanging(client) : show_all(client);
    }

    int64_t open_for_ms(double fallback_seconds) const {
        return static_cast<int64_t>(open_for_seconds.value_or(fallback_seconds) * ms_per_second);
    }

    base::Status show_all(KafkaClient& client) const {
        kafka::ListTransactionsRequest filters;
        filters.state_filters = states;
        if (open_for_seconds) filters.duration_filter = open_for_ms(0);
        ASSIGN_OR_RETURN(const auto found, list_transactions(client, filters));
        Table table({"TRANSACTIONAL ID", "STATE", "PRODUCER", "COORDINATOR"});
        auto json = Json::array();
        for (const ListedTransaction& txn : found) {
            table.add({txn.id, txn.state, std::to_string(txn.producer_id),
                       std::to_string(txn.coordinator)});
            json.push_back({{"transactional_id", txn.id},
                            {"state", txn.state},
                            {"producer", txn.producer_id},
                            {"coordinator", txn.coordinator}});
        }
        print_table_or_json(common.format, table, json);
        return base::ok();
    }

    base::Status show_hanging(KafkaClient& client) const {
        ASSIGN_OR_RETURN(const auto partitions, partitions_to_search(client));
        ASSIGN_OR_RETURN(HangingTransactions all, find_hanging(client, partitions));
        if (!all.found.empty() || !all.in_doubt.empty()) {
            // The transactions of a link's copy have their coordinators at the source.
            const auto copies = read_only_copies(client);
            const auto is_copied = [&copies](const OpenTransaction& txn) {
                return copies.contains(txn.partition.first);
            };
            std::erase_if(all.found, is_copied);
            std::erase_if(all.in_doubt, is_copied);
        }
        const int64_t idle_ms = open_for_ms(hanging_after_seconds);
        const auto found = idle_for(idle_ms, io::wall_clock(), std::move(all.found));
        const auto in_doubt = idle_for(idle_ms, io::wall_clock(), std::move(all.in_doubt));
        Table table({"TOPIC", "P", "PRODUCER", "EPOCH", "START", "LAST WRITE"});
        auto json = Json::array();
        for (const OpenTransaction& txn : found) {
            table.add({txn.partition.first, std::to_string(txn.partition.second),
                       std::to_string(txn.producer_id), std::to_string(txn.producer_epoch),
                       std::to_string(txn.start), since_text(txn.last_write)});
            json.push_back(json_of(txn));
        }
        print_table_or_json(common.format, table, json);
        return check_complete(in_doubt, all.errors);
    }

    /// The partitions of the named topics, or of all topics.
    base::Result<std::set<TopicPartition>> partitions_to_search(KafkaClient& client) const {
        std::set<TopicPartition> out;
        const auto add = [&out](const auto& topic) {
            for (const auto& p : topic.partitions)
                out.insert({topic.name.value_or(""), p.partition_index});
        };
        for (const std::string& name : topics) {
            ASSIGN_OR_RETURN(const auto topic, client.topic(name));
            add(topic);
        }
        if (!topics.empty()) return out;
        ASSIGN_OR_RETURN(const auto access, client.retry([&] {
            return topics_by_access(client, rights::Operation::describe);
        }));
        warn_of_denied_topics("the search", rights::Operation::describe, access.denied);
        ASSIGN_OR_RETURN(const auto metadata, client.metadata(access.allowed));
        for (const auto& topic : metadata.topics) add(topic);
        return out;
    }

    /// Fails if the list may be incomplete, so that an empty list is not mistaken for an all-clear.
    static base::Status check_complete(const std::vector<OpenTransaction>& in_doubt,
                                       const PartitionErrors& errors) {
        std::string text;
        if (!errors.empty()) text += "\nNot asked about " + errors_text(errors);
        if (!in_doubt.empty())
            text += "\n" + counted(static_cast<int64_t>(in_doubt.size()), "open transaction") +
                    may_be_coordinated;
        if (text.empty()) return base::ok();
        return base::precondition("more transactions may hang than those that are listed" + text);
    }
};

struct TransactionDescribe {
    Common common;
    std::vector<std::string> ids;

    base::Status run() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        auto all = Json::array();
        for (const std::string& id : ids) {
            ASSIGN_OR_RETURN(const auto found, describe_transaction(client, id));
            ASSIGN_OR_RETURN(const auto open, open_transactions(client, partitions_of(found)));
            const auto partitions = partition_states(found, open);
            if (common.format == Format::json) all.push_back(json_of(found, partitions));
            else print(found, partitions);
            if (!open.errors.empty())
                std::fprintf(stderr, "note: not asked about %s\n",
                             errors_text(open.errors).c_str());
        }
        if (common.format == Format::json) print_json(all);
        return base::ok();
    }

    static Json json_of(const DescribedTransaction& found,
                        const std::vector<PartitionTxnState>& states) {
        auto partitions = Json::array();
        for (const auto& [partition, open, error] : states)
            partitions.push_back({{"topic", partition.first},
                                  {"partition", partition.second},
                                  {"start", open ? Json(open->start) : Json()},
                                  {"last_write_ms", open ? Json(open->last_write) : Json()},
                                  {"error", error.empty() ? Json() : Json(error)}});
        return {{"transactional_id", found.transactional_id},
                {"state", found.transaction_state},
                {"producer", found.producer_id},
                {"epoch", found.producer_epoch},
                {"timeout_ms", found.transaction_timeout_ms},
                {"started_ms", is_open(found) ? Json(found.transaction_start_time_ms) : Json()},
                {"partitions", partitions}};
    }

    void print(const DescribedTransaction& found,
               const std::vector<PartitionTxnState>& states) const {
        if (found.transactional_id != ids.front()) std::printf("\n");
        std::printf("%s  %s  producer %lld  epoch %d  timeout %d ms",
                    displayable(found.transactional_id).c_str(), found.transaction_state.c_str(),
                    static_cast<long long>(found.producer_id), found.producer_epoch,
                    found.transaction_timeout_ms);
        if (is_open(found))
            std::printf("  open for %s", since_text(found.transaction_start_time_ms).c_str());
        std::printf("\n");
        if (states.empty()) return;
        Table table({"TOPIC", "P", "START", "LAST WRITE"});
        for (const auto& [partition, open, error] : states) {
            std::string start = open ? std::to_string(open->start) : "-";
            if (error == without_leader || error == was_deleted) start = error;
            table.add({partition.first, std::to_string(partition.second), start,
                       since_text(open ? open->last_write : -1)});
        }
        table.print();
    }
};

struct TransactionAbort {
    Common common;
    std::vector<std::string> ids;
    std::string partition;
    int64_t producer_id = -1;

    base::Status run() const {
        if (ids.empty() == partition.empty())
            return base::invalid(
                "name transactional ids, or a partition and a producer with a hanging transaction");
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        if (!partition.empty()) return abort_hanging(client);
        for (const std::string& id : ids) RETURN_IF_ERROR(abort(client, id));
        if (common.format == Format::json) print_json({{"aborted", ids}});
        else
            for (const std::string& id : ids) std::printf("aborted %s\n", displayable(id).c_str());
        return base::ok();
    }

    static base::Status abort(KafkaClient& client, const std::string& id) {
        std::optional<base::TimestampMs> aborted_start;  // start of the transaction being aborted
        return client.retry([&]() -> base::Status {
            ASSIGN_OR_RETURN(const auto found, describe_transaction(client, id));
            if (is_prepared(found)) return wait_for_markers(client, found);
            if (is_open(found)) {
                const base::TimestampMs start = found.transaction_start_time_ms;
                if (aborted_start.value_or(start) != start)
                    return base::ok();  // a newer transaction
                aborted_start = start;
                return fence_producer(client, found);
            }
            if (aborted_start && found.transaction_state != "CompleteCommit") return base::ok();
            return base::precondition("'" + id + "' has no open transaction: it is in state " +
                                      found.transaction_state);
        });
    }

    /// The outcome is already decided. Returns kAborted if the transaction may complete shortly.
    static base::Status wait_for_markers(KafkaClient& client, const DescribedTransaction& found) {
        ASSIGN_OR_RETURN(const auto open, open_transactions(client, partitions_of(found)));
        const auto partitions = partition_states(found, open);
        std::string text = "the transaction of '" + found.transactional_id + "' is in state " +
                           found.transaction_state +
                           ": its coordinator will complete it once all partitions have a marker";
        const std::string unmarked = unmarked_text(partitions);
        if (!unmarked.empty()) text += "\nStill without one: " + unmarked;
        const bool has_offline_partition = std::ranges::any_of(
            partitions,
            [](const PartitionTxnState& state) { return state.error == without_leader; });
        return has_offline_partition ? base::precondition(text) : absl::AbortedError(text);
    }

    base::Status abort_hanging(KafkaClient& client) const {
        ASSIGN_OR_RETURN(const TopicPartition target, parse_partition(partition));
        RETURN_IF_ERROR(client.topic(target.first).status());
        ASSIGN_OR_RETURN(const HangingTransactions hanging, find_hanging(client, {target}));
        const auto is_requested = [this](const auto& txn) {
            return txn.producer_id == producer_id;
        };
        const std::string producer = "producer " + std::to_string(producer_id);
        const auto found = std::ranges::find_if(hanging.found, is_requested);
        if (found == hanging.found.end()) {
            if (!hanging.errors.empty())
                return base::precondition("can't look for hanging transactions in " +
                                          errors_text(hanging.errors));
            if (std::ranges::any_of(hanging.in_doubt, is_requested))
                return base::precondition("the transaction of " + producer + may_be_coordinated);
            return base::not_found(producer + " has no hanging transaction in " +
                                   partition_text(target) +
                                   "\nTo see all: moldau transaction list --hanging");
        }
        RETURN_IF_ERROR(client.retry([&] { return write_marker(client, *found); }));
        if (common.format == Format::json)
            print_json({{"aborted", Json::array({json_of(*found)})}});
        else
            std::printf("aborted the transaction of %s in %s\n", producer.c_str(),
                        partition_text(target).c_str());
        return base::ok();
    }

    static base::Status write_marker(KafkaClient& client, const OpenTransaction& open) {
        const auto& [name, number] = open.partition;
        kafka::WriteTxnMarkersRequest request;
        auto& marker = request.markers.emplace_back();
        marker.producer_id = open.producer_id;
        marker.producer_epoch = static_cast<int16_t>(open.producer_epoch);
        marker.coordinator_epoch = std::max(0, open.coordinator_epoch);
        marker.topics.push_back({name, {number}});
        ASSIGN_OR_RETURN(const auto topic, client.topic(name));
        const int32_t leader = topic.partitions.at(static_cast<size_t>(number)).leader_id;
        ASSIGN_OR_RETURN(const auto response, client.call<kafka::WriteTxnMarkersResponse>(
                                                  client.broker(leader), request));
        const std::string context =
            "can't abort the transaction in " + partition_text(open.partition);
        for (const auto& producer_result : response.markers)
            for (const auto& topic_result : producer_result.topics)
                for (const auto& p : topic_result.partitions)
                    RETURN_IF_ERROR(check_access(p.error_code, context, "ALTER on this CLUSTER"));
        return base::ok();
    }
};

}  // namespace

void add_transaction(CLI::App& app, Chosen& chosen) {
    CLI::App* transaction = add_command_group(
        app, "transaction", "Show and abort transactions, and find those that hang");

    auto [list, list_options] = add_client_command<TransactionList>(
        *transaction, chosen, "list", "List transactional ids and their states");
    each_once(list->add_option("--state", list_options->states,
                               "Only in this state, such as Ongoing; any number of times"));
    list->add_option("--open-for", list_options->open_for_seconds,
                     "Only transactions that have been open for this many seconds; with --hanging, "
                     "those without a new record for as long (10)")
        ->check(CLI::PositiveNumber);
    CLI::Option* hanging =
        list->add_flag("--hanging", list_options->hanging,
                       "Instead, transactions that are open in partitions and that no coordinator "
                       "will end");
    each_once(list->add_option("--topic", list_options->topics,
                               "With --hanging: only in this topic, any number of times"))
        ->needs(hanging);

    auto [describe, describe_options] = add_client_command<TransactionDescribe>(
        *transaction, chosen, "describe", "Show the transaction of a transactional id");
    describe->add_option("ID", describe_options->ids, "Transactional ids")->required();

    auto [abort, abort_options] = add_client_command<TransactionAbort>(
        *transaction, chosen, "abort", "Abort open transactions, and fence their producers");
    abort->add_option("ID", abort_options->ids, "Transactional ids");
    CLI::Option* producer =
        abort
            ->add_option("--producer", abort_options->producer_id,
                         "With --partition: the producer id of a hanging transaction")
            ->check(CLI::NonNegativeNumber);
    CLI::Option* partition = abort->add_option("--partition", abort_options->partition,
                                               "TOPIC:NUMBER, where a transaction hangs");
    partition->needs(producer);
    producer->needs(partition);
}

}  // namespace cli
