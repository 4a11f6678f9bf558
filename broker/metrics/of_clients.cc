// What clients ask of this broker, and what that takes.
#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

constexpr double milliseconds_of_us = 1e-3;

void tell_traffic(const Scrape& s, Samples& to, uint64_t Traffic::*value) {
    to.add(s.traffic.*value);
    for (const auto& [topic, traffic] : s.traffic_by_topic) to.add(traffic.*value, {topic});
}

/// Calls `tell` with the name and the row of each API that was asked for. Kafka counts a fetch as
/// one of a consumer too, or of a follower, which is none here.
template <class Tell>
void each_request(const Scrape& s, bool with_kinds_of_fetch, Tell tell) {
    for (size_t row = 0; row < kafka::apis.size(); ++row) {
        if (s.requests_us[row].count() == 0) continue;
        tell(std::string(kafka::apis[row].name), row);
        if (with_kinds_of_fetch && kafka::apis[row].key == kafka::ApiKey::fetch)
            tell("FetchConsumer", row);
    }
}

void add_produce_stages(const Scrape& s, Samples& to) {
    for (size_t stage = 0; stage < ProduceStages::names.size(); ++stage)
        to.add(s.produce_stages.of(stage), kMicrosecond,
               {std::string(ProduceStages::names[stage])});
}

void tell_idle(const Scrape& s, Samples& to) {
    double idle = 0, loops = 0;
    for (const auto& loop : s.loops) {
        idle += loop.idle.value_or(0);
        loops += loop.idle ? 1 : 0;
    }
    if (loops > 0) to.add(idle / loops);
}

constexpr const char* idle_help =
    "Recent share of time, from 0 to 1, in which the event loops were idle.";

}  // namespace

Section of_clients() {
    const std::vector<std::string_view> topic{"topic"}, request{"request"};
    return {
        "Clients and their requests",
        {
            {"kafka_server_brokertopicmetrics_bytesin_total", Kind::counter, "bytes", topic,
             "Bytes of record batches from producers, as they were sent. In all "
             "brokertopicmetrics, the series without a label is the sum over all topics.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::bytes_in); }},
            {"kafka_server_brokertopicmetrics_bytesout_total", Kind::counter, "bytes", topic,
             "Bytes of record batches sent to consumers.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::bytes_out); }},
            {"kafka_server_brokertopicmetrics_messagesin_total", Kind::counter, "records", topic,
             "Records that producers have sent.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::messages_in); }},
            {"kafka_server_brokertopicmetrics_totalproducerequests_total", Kind::counter,
             "requests", topic, "Produces; each partition of a request counts.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::produces); }},
            {"kafka_server_brokertopicmetrics_totalfetchrequests_total", Kind::counter, "requests",
             topic, "Fetches of consumers; each partition of a request counts.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::fetches); }},
            {"kafka_server_brokertopicmetrics_failedproducerequests_total", Kind::counter,
             "requests", topic,
             "Failed produces, except those that the client sent to a broker that is not the "
             "leader.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::failed_produces); }},
            {"kafka_server_brokertopicmetrics_failedfetchrequests_total", Kind::counter, "requests",
             topic,
             "Failed fetches, except those that the client sent to a broker that is not the "
             "leader.",
             [](const Scrape& s, Samples& to) { tell_traffic(s, to, &Traffic::failed_fetches); }},
            {"kafka_network_requestmetrics_requests_total", Kind::counter, "requests", request,
             "Completed requests, by their name in the protocol. Fetches count as FetchConsumer "
             "too.",
             [](const Scrape& s, Samples& to) {
                 each_request(s, true, [&](const std::string& name, size_t row) {
                     to.add(s.requests_us[row].count(), {name});
                 });
             }},
            {"kafka_network_requestmetrics_totaltimems", Kind::summary, "milliseconds", request,
             "Time from a request's arrival to its response, waiting included: quantiles of the "
             "last five to ten minutes.",
             [](const Scrape& s, Samples& to) {
                 each_request(s, true, [&](const std::string& name, size_t row) {
                     to.add(s.requests_us[row], s.recent_requests_us[row], milliseconds_of_us,
                            {name});
                 });
             }},
            {"moldau_request_seconds", Kind::histogram, "seconds", request,
             "Time from a request's arrival to its response, including waits.",
             [](const Scrape& s, Samples& to) {
                 each_request(s, false, [&](const std::string& name, size_t row) {
                     to.add(s.requests_us[row], kMicrosecond, {name});
                 });
             }},
            {"moldau_produce_stage_seconds",
             Kind::histogram,
             "seconds",
             {"stage"},
             "Time of each appended batch by stage: \"queue\" for validation and the wait for its "
             "partition's shard, \"append\", \"sync\" for this broker's disk, \"followers\" for "
             "the "
             "in-sync replicas after that, and \"response\" for the return to its connection's "
             "shard.",
             add_produce_stages},
            {"kafka_network_socketserver_networkprocessoravgidle_percent",
             Kind::gauge,
             "",
             {},
             idle_help,
             tell_idle},
            {"kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
             Kind::gauge,
             "",
             {},
             "Equal to the network processors' idle share: the same event loops read and handle "
             "requests.",
             tell_idle},
            {"moldau_event_loop_lag_seconds",
             Kind::gauge,
             "seconds",
             {"shard"},
             "Delay until an event loop handled this probe. \"metadata\" is the one that "
             "communicates with the controllers.",
             [](const Scrape& s, Samples& to) {
                 for (const auto& loop : s.loops) to.add(loop.lag_seconds, {loop.name});
             }},
            {"moldau_silent_event_loops",
             Kind::gauge,
             "event loops",
             {},
             "Event loops that did not handle this probe in time. Their metrics keep their "
             "previous values.",
             [](const Scrape& s, Samples& to) { to.add(s.silent_loops); }},
            {"moldau_memory_budget_bytes",
             Kind::gauge,
             "bytes",
             {"budget"},
             "The shares of the memory for clients, which follow queued.max.request.bytes: "
             "\"requests\", \"slow_requests\", \"forwarded\", \"responses\", \"received\", "
             "\"read_ahead\", \"pipelines\", \"fetches\" and \"fetch_sessions\". A node with a "
             "memory limit also has \"producers\", for the states of idempotent producers.",
             [](const Scrape& s, Samples& to) {
                 for (const auto& one : s.memory) to.add(one.bytes, {one.budget});
             }},
            {"moldau_memory_used_bytes",
             Kind::gauge,
             "bytes",
             {"budget"},
             "Memory in use from each budget.",
             [](const Scrape& s, Samples& to) {
                 for (const auto& one : s.memory) to.add(one.used, {one.budget});
             }},
        }};
}

}  // namespace broker::metrics
