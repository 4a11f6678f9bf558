// The time of one plan for 100 brokers and 100,000 partitions with three replicas. The argument is
// the number of topics.
#include <benchmark/benchmark.h>

#include <map>
#include <string>

#include "controller/balancer/planner.h"
#include "controller/balancer/testing.h"

namespace balancer {
namespace {

constexpr int brokers = 100;
constexpr int64_t partitions = 100'000;

void fill(TestCluster& cluster, int initial_brokers, int64_t topics) {
    for (int id = 0; id < initial_brokers; ++id) cluster.start(id);
    cluster.configure(-1, config::balancer_settle_ms, "0");
    cluster.configure(-1, config::balancer_failure_timeout_ms, "0");
    const int64_t per_request = topics / 10;
    for (int64_t first = 0; first < topics; first += per_request) {
        kafka::CreateTopicsRequest request;
        for (int64_t t = first; t < first + per_request; ++t) {
            auto& topic = request.topics.emplace_back();
            topic.name = "topic-" + std::to_string(t);
            topic.num_partitions = static_cast<int32_t>(partitions / topics);
            topic.replication_factor = 3;
        }
        const auto ids = cluster.next_ids(request.topics.size());
        cluster.commit(controller::create_topics(cluster.state(), request, ids, 0));
    }
    CHECK(cluster.image()->partition_count() == partitions);
}

Loads loads_of(const metadata::Image& image) {
    std::map<base::BrokerId, kafka::ReportLoadRequest> reports;
    for (const auto& [id, broker] : image.brokers())
        reports[id] = {.disk_total_bytes = int64_t{1} << 44, .disk_free_bytes = int64_t{1} << 43};
    for (const auto& [name, topic] : image.topics())
        for (const auto& p : topic->partitions)
            for (const auto id : p->replicas)
                reports[id].partitions.push_back(
                    {topic->id, p->index, 1 << 30, id == p->leader ? 10'000 : 0, 0});
    Loads out;
    for (auto& [id, report] : reports)
        out[id] = std::make_shared<const kafka::ReportLoadRequest>(std::move(report));
    return out;
}

void measure(benchmark::State& state, const TestCluster& cluster) {
    const Loads loads = loads_of(*cluster.image());
    Planner planner({}, base::BrokerId{0});
    while (state.KeepRunning())
        state.counters["planned"] = planner.plan(cluster.image(), loads, 0).status.planned_count;
}

void as_placed(benchmark::State& state) {
    TestCluster cluster(0);
    fill(cluster, brokers, state.range(0));
    measure(state, cluster);
}

void ten_new_brokers(benchmark::State& state) {
    TestCluster cluster(0);
    fill(cluster, brokers - 10, state.range(0));
    for (int id = brokers - 10; id < brokers; ++id) cluster.start(id);
    measure(state, cluster);
}

void one_dead_broker(benchmark::State& state) {
    TestCluster cluster(0);
    fill(cluster, brokers, state.range(0));
    cluster.stop(7);
    measure(state, cluster);
}

BENCHMARK(as_placed)->Arg(100)->Arg(10'000)->Unit(benchmark::kMillisecond);
BENCHMARK(ten_new_brokers)->Arg(100)->Arg(10'000)->Unit(benchmark::kMillisecond);
BENCHMARK(one_dead_broker)->Arg(100)->Arg(10'000)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace balancer

BENCHMARK_MAIN();
