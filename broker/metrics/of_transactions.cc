// Transactions that this broker coordinates, and late ones in partitions that it leads.
#include <algorithm>

#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

/// The same margin as in Kafka. A coordinator aborts a timed-out transaction sooner than this,
/// unless a partition has no leader.
constexpr base::InstantMs late_after_ms = 300'000;

template <class Number>
Number sum(const Scrape& s, Number TransactionFigures::*member) {
    Number all = 0;
    for (const auto& shard : s.shards) all += shard->transactions.*member;
    return all;
}

/// For each partition led here that has a late transaction, how late it is.
std::vector<base::InstantMs> late_ms(const Scrape& s) {
    const auto longest = s.settings->transactions.max_timeout_ms + late_after_ms;
    std::vector<base::InstantMs> out;
    for (const auto& led : s.led) {
        const auto open = s.open_transactions.find({led.topic->id, led.partition->index});
        if (open == s.open_transactions.end()) continue;
        const auto late = s.now - open->second.since - longest;
        if (late > 0) out.push_back(late);
    }
    return out;
}

}  // namespace

Section of_transactions() {
    return {
        "Transactions",
        {
            {"moldau_transactional_ids",
             Kind::gauge,
             "ids",
             {},
             "Transactional ids that this broker coordinates. Except for late transactions, the "
             "other transaction metrics cover the same ids.",
             [](const Scrape& s, Samples& to) { to.add(sum(s, &TransactionFigures::ids)); }},
            {"moldau_transactional_ids_used_ratio",
             Kind::gauge,
             "",
             {},
             "Used share of the capacity for transactional ids, in the fullest partition of "
             "__transaction_state. At 1, new ids are rejected.",
             [](const Scrape& s, Samples& to) {
                 double used = 0;
                 for (const auto& shard : s.shards) used = std::max(used, shard->transactions.used);
                 to.add(used);
             }},
            {"moldau_transactional_ids_refused_total",
             Kind::counter,
             "requests",
             {},
             "Requests for a new transactional id that were refused because its partition of "
             "__transaction_state is full.",
             [](const Scrape& s, Samples& to) {
                 to.add(sum(s, &TransactionFigures::refused_ids));
             }},
            {"moldau_transactions_open",
             Kind::gauge,
             "transactions",
             {},
             "Transactions that are ongoing, or not yet ended in all their partitions.",
             [](const Scrape& s, Samples& to) { to.add(sum(s, &TransactionFigures::open)); }},
            {"moldau_transaction_overdue_seconds",
             Kind::gauge,
             "seconds",
             {},
             "Longest time by which an open transaction exceeds its timeout. It blocks "
             "read_committed consumers.",
             [](const Scrape& s, Samples& to) {
                 int64_t longest_ms = 0;
                 for (const auto& shard : s.shards)
                     longest_ms = std::max(longest_ms, shard->transactions.overdue_ms);
                 to.add(static_cast<double>(longest_ms) / 1000);
             }},
            {"moldau_transactions_timed_out_total",
             Kind::counter,
             "transactions",
             {},
             "Transactions that were rolled back because of their timeout.",
             [](const Scrape& s, Samples& to) { to.add(sum(s, &TransactionFigures::timed_out)); }},
            {"kafka_server_replicamanager_partitionswithlatetransactionscount",
             Kind::gauge,
             "partitions",
             {},
             "Partitions led here with a late transaction: it has been open for 5 minutes more "
             "than transaction.max.timeout.ms, so probably no coordinator knows it.",
             [](const Scrape& s, Samples& to) { to.add(late_ms(s).size()); }},
            {"moldau_late_transaction_seconds",
             Kind::gauge,
             "seconds",
             {},
             "Longest time for which a transaction has been late; 0 if there is none.",
             [](const Scrape& s, Samples& to) {
                 const auto late = late_ms(s);
                 const auto longest_ms = std::ranges::max_element(late);
                 to.add(longest_ms == late.end() ? 0 : static_cast<double>(*longest_ms) / 1000);
             }},
        }};
}

}  // namespace broker::metrics
