#include "broker/network/dispatch.h"

#include "broker/network/serve.h"
#include "common/kafka/negotiation.h"

namespace broker {

#define DECLARE(key, effect, name)                                               \
    extern template void MOLDAU_SERVE(key, name)(const kafka::Request&, CallPtr, \
                                                 std::shared_ptr<Responder>);
MOLDAU_ADMIN_APIS(DECLARE)
#undef DECLARE

namespace {

using Run = void (*)(const kafka::Request&, CallPtr, std::shared_ptr<Responder>);

struct Row {
    kafka::ApiKey key;
    Effect effect;
    Run run;
};

#define ROW(key, effect, name) {kafka::ApiKey::key, Effect::effect, MOLDAU_SERVE(key, name)},
constexpr Row rows[] = {MOLDAU_DATA_APIS(ROW) MOLDAU_ADMIN_APIS(ROW)};
#undef ROW

constexpr bool has_row(kafka::ApiKey key) {
    for (const Row& row : rows)
        if (row.key == key) return true;
    return false;
}

/// Every API that is advertised has a handler.
static_assert([] {
    for (const auto& api : kafka::apis)
        if (!has_row(api.key)) return false;
    return std::size(rows) == kafka::apis.size();
}());

const Row& row_of(kafka::ApiKey key) {
    for (const Row& row : rows)
        if (row.key == key) return row;
    base::CheckFailure(__FILE__, __LINE__, "the key has a row");
}

}  // namespace

void dispatch(const kafka::Request& request, CallPtr call, std::shared_ptr<Responder> answers) {
    if (!request.version_served) {
        return answers->respond(kafka::encode_response(request.header.correlation_id,
                                                       kafka::unsupported_api_versions(), 0),
                                {});
    }
    row_of(request.api->key).run(request, std::move(call), std::move(answers));
}

Effect effect_of(kafka::ApiKey key) { return row_of(key).effect; }

config::ClientFamily family_named_by(const kafka::Request& in, const Settings& settings) {
    if (!in.version_served) return config::ClientFamily::other;
    const auto request = read_body<kafka::ApiVersionsRequest>(
        in.body, in.header.api_version, kafka::Budget::of_frame(in.body.size()));
    if (!request.ok()) return config::ClientFamily::other;
    return config::client_family(request->client_software_name, request->client_software_version,
                                 settings.librdkafka_names);
}

}  // namespace broker
