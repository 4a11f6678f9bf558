// Loading a registry of 100,000 schemas, its memory, and look-ups by id without the HTTP server.
#include <benchmark/benchmark.h>
#include <fmt/format.h>
#include <malloc.h>

#include "services/registry/api/api.h"
#include "services/registry/core/records.h"

namespace registry {
namespace {

constexpr int32_t kSchemas = 100'000;

/// Each schema is an Avro record with this many fields, under a subject of its own.
std::vector<Record> make_records(int64_t fields) {
    std::vector<Record> records;
    for (int32_t id = 1; id <= kSchemas; ++id) {
        std::string text = fmt::format(R"({{"type":"record","name":"Order{}","fields":[)", id);
        for (int64_t field = 0; field < fields; ++field)
            text += fmt::format(R"({{"name":"field{}","type":["null","string"]}},)", field);
        text.back() = ']';
        // Subjects are not registered in the order of their names.
        const std::string subject = fmt::format("orders-{}-value", int64_t{id} * 7919 % kSchemas);
        const auto schema = std::make_shared<const StoredSchema>(StoredSchema{.text = text + '}'});
        records.push_back(encode(Version{subject, 1, id, false, schema}));
    }
    return records;
}

State load(const std::vector<Record>& records) {
    State state;
    for (const Record& record : records) CHECK(state.apply(record.key, record.value).ok());
    return state;
}

double allocated_bytes() {
    const auto heap = mallinfo2();
    return static_cast<double>(heap.uordblks + heap.hblkhd);
}

void Load(benchmark::State& run) {
    const std::vector<Record> records = make_records(run.range(0));
    const double before = allocated_bytes();
    State state;  // freed outside the measured time
    for ([[maybe_unused]] auto iteration : run) state = load(records);
    const double memory = allocated_bytes() - before;
    const auto text = static_cast<double>(state.counts().bytes);
    run.counters["text_bytes"] = text;
    run.counters["memory_bytes"] = memory;
    run.counters["memory_per_text"] = memory / text;
}
BENCHMARK(Load)->ArgName("fields")->Arg(5)->Arg(20)->Iterations(1)->Unit(benchmark::kMillisecond);

void LookUpById(benchmark::State& run) {
    const State state = load(make_records(20));
    const Options options;
    int64_t id = 0;
    for ([[maybe_unused]] auto iteration : run) {
        id = (id + 7919) % kSchemas;
        const auto operation = api::route(
            http::Method::get, fmt::format("/schemas/ids/{}?fetchMaxId=false", id + 1), "");
        CHECK(api::run(*operation, {state, options}).response.status == 200);
    }
    run.SetItemsProcessed(run.iterations());
}
BENCHMARK(LookUpById)->Iterations(200'000);

}  // namespace
}  // namespace registry

BENCHMARK_MAIN();
