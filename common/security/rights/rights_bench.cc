#include <benchmark/benchmark.h>

#include "common/base/check.h"
#include "common/security/rights/authorizer.h"

namespace rights {
namespace {

constexpr int count = 10'000;

enum Shape : int64_t { topics, prefixes, principals };
constexpr const char* shapes[] = {"a topic each", "a prefix each", "all on one topic"};

Acl acl(Shape shape, int i) {
    const std::string number = std::to_string(i);
    const std::string name =
        shape == principals ? "payments" : "team-" + std::to_string(i % 100) + ".orders-" + number;
    return {{ResourceType::topic, name,
             shape == prefixes ? PatternType::prefixed : PatternType::literal},
            "User:service-" + number,
            kWildcard.data(),
            Operation::write,
            Permission::allow};
}

Acls all(Shape shape) {
    std::vector<Acl> out;
    for (int i = 0; i < count; ++i) out.push_back(acl(shape, i));
    return Acls{}.with(std::move(out));
}

/// Every iteration uses another topic and client, so that little is in the CPU cache.
void decide(benchmark::State& state) {
    const auto shape = static_cast<Shape>(state.range(0));
    const Authorizer authorizer({.super_users = {"User:admin"}, .allow_if_no_acl = false},
                                std::make_shared<const Acls>(all(shape)));
    std::vector<Acl> requests;
    for (int i = 0; i < count; ++i) {
        requests.push_back(acl(shape, static_cast<int>(int64_t{i} * 7919 % count)));
        if (shape == prefixes) requests.back().pattern.name += "-1";
    }
    size_t next = 0;
    for (auto _ : state) {
        const Acl& one = requests[next++ % requests.size()];
        const Decision decision = authorizer.decide({one.principal, "10.0.0.1"}, Operation::write,
                                                    ResourceType::topic, one.pattern.name);
        CHECK(decision.allowed);
    }
    state.SetLabel(shapes[shape]);
}
BENCHMARK(decide)->DenseRange(topics, principals);

void decide_on_any(benchmark::State& state) {
    const Authorizer authorizer({}, std::make_shared<const Acls>(all(topics)));
    for (auto _ : state)
        benchmark::DoNotOptimize(authorizer.decide_on_any({"User:other", "10.0.0.1"},
                                                          Operation::write, ResourceType::topic));
}
BENCHMARK(decide_on_any);

void change_one(benchmark::State& state) {
    const auto shape = static_cast<Shape>(state.range(0));
    const Acls acls = all(shape);
    for (auto _ : state) benchmark::DoNotOptimize(acls.with({acl(shape, count)}).size());
    state.SetLabel(shapes[shape]);
}
BENCHMARK(change_one)->DenseRange(topics, principals);

}  // namespace
}  // namespace rights

BENCHMARK_MAIN();
