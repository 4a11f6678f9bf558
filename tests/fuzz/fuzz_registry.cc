// Any request to the schema registry gets a response, and the records that it writes can be
// replayed. Each line of an input is `METHOD TARGET BODY`, or `RECORD KEY VALUE` for a record that
// another registry wrote.
#include <algorithm>
#include <boost/json/parse.hpp>

#include "common/base/check.h"
#include "services/registry/api/api.h"

namespace {

using namespace registry;

constexpr Options kFuzzOptions{.limits = {.max_bytes = size_t{64} << 10},
                               .max_comparison_steps = 100'000};

std::string_view next_part(std::string_view& rest, char separator) {
    const std::string_view part = rest.substr(0, rest.find(separator));
    rest.remove_prefix(std::min(part.size() + 1, rest.size()));
    return part;
}

void check_request(State& state, SchemaCache& cache, http::Method method, std::string_view target,
                   std::string_view body) {
    const auto operation = api::route(method, target, std::string(body));
    const api::Outcome outcome =
        operation ? api::run(*operation, {state, kFuzzOptions, operation->slow ? &cache : nullptr})
                  : api::Outcome{operation.error()};
    const api::Response& response = outcome.response;
    CHECK(response.status == 200 || response.status / 100 == 4) << response.status;
    // These routes return a schema's bare text.
    const bool bare = response.status == 200 && target.find("/schema", 1) != std::string_view::npos;
    boost::system::error_code error;
    boost::json::parse(response.body, error, {}, {.max_depth = 64});
    CHECK(bare || !error) << response.body;
    for (const Record& record : outcome.records) {
        CHECK(response.status == 200 && operation->consistency == api::Consistency::write);
        CHECK(state.apply(record.key, record.value).ok()) << record.key;
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    using enum http::Method;
    State state;
    SchemaCache cache(kFuzzOptions.limits);
    std::string_view rest(reinterpret_cast<const char*>(data), size);
    while (!rest.empty()) {
        std::string_view line = next_part(rest, '\n');
        const std::string_view verb = next_part(line, ' ');
        const std::string_view target = next_part(line, ' ');
        if (verb == "RECORD") {
            const base::Status applied =
                state.apply(target, line.empty() ? std::nullopt : std::optional(line));
            CHECK(applied.ok() || absl::IsDataLoss(applied)) << applied;
        }
        for (const http::Method method : {get, post, put, del}) {
            if (verb == name(method)) check_request(state, cache, method, target, line);
        }
    }
    return 0;
}
