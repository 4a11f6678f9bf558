// The schema registry of this broker.
#include <string>

#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

template <auto figure>
void add_registry_figure(const Scrape& s, Samples& to) {
    if (s.registry) to.add((*s.registry).*figure);
}

void add_registry_requests(const Scrape& s, Samples& to) {
    if (!s.registry) return;
    for (const auto& [operation, counts] : s.registry->requests)
        for (size_t i = 0; i < counts.size(); ++i)
            to.add(counts.at(i),
                   {std::string(operation), std::string(RegistryFigures::kResults.at(i))});
}

}  // namespace

Section of_registry() {
    using Of = RegistryFigures;
    const std::vector<std::string_view> none;
    return {
        "Schema registry",
        {
            {"moldau_schema_registry_requests_total",
             Kind::counter,
             "requests",
             {"operation", "result"},
             "Requests of clients that have logged in, and of the console: \"ok\", \"rejected\" "
             "(HTTP 4xx) and \"failed\" (5xx).",
             add_registry_requests},
            {"moldau_schema_registry_subjects", Kind::gauge, "subjects", none,
             "Subjects, including soft-deleted ones.", add_registry_figure<&Of::subjects>},
            {"moldau_schema_registry_schemas", Kind::gauge, "schemas", none,
             "Schema ids, of all contexts.", add_registry_figure<&Of::schemas>},
            {"moldau_schema_registry_schema_bytes", Kind::gauge, "bytes", none,
             "Size of the stored schemas.", add_registry_figure<&Of::schema_bytes>},
            {"moldau_schema_registry_memory_bytes", Kind::gauge, "bytes", none,
             "Estimated memory of the stored schemas, versions and settings. Registrations stop at "
             "schema.registry.max.bytes.",
             add_registry_figure<&Of::memory_bytes>},
            {"moldau_schema_registry_offset", Kind::gauge, "records", none,
             "How far this broker has replayed the registry's topic. A broker that stays below the "
             "others can't reach the topic's leader.",
             add_registry_figure<&Of::offset>},
            {"moldau_schema_registry_conflicts_total", Kind::counter, "decisions", none,
             "Changes that were decided again because another broker wrote first.",
             add_registry_figure<&Of::conflicts>},
            {"moldau_schema_registry_stale_responses_total", Kind::counter, "responses", none,
             "Responses from this broker's last known state, because the topic's leader did not "
             "respond.",
             add_registry_figure<&Of::stale_responses>},
            {"moldau_schema_registry_waiting_jobs", Kind::gauge, "jobs", none,
             "Jobs that wait for the thread that parses and compares schemas; at most 256.",
             add_registry_figure<&Of::waiting_jobs>},
        }};
}

}  // namespace broker::metrics
