#include "broker/audit/event.h"

#include <array>
#include <nlohmann/json.hpp>

#include "absl/time/time.h"
#include "common/base/utf8.h"
#include "common/kafka/api.h"

namespace broker::audit {

namespace {

constexpr int kRecordVersion = 1;
constexpr size_t kMaxTextBytes = 1024;
constexpr size_t kMaxDetailsBytes = 32 << 10;
/// Field names, numbers and punctuation.
constexpr size_t kRecordOverheadBytes = 300, kDetailOverheadBytes = 8;

void clip_text(std::string& text) {
    if (text.size() <= kMaxTextBytes) return;
    text = std::string(base::utf8_prefix(text, kMaxTextBytes)) + "…";
}

size_t detail_bytes(const Details::value_type& detail) {
    return detail.first.size() + detail.second.size() + kDetailOverheadBytes;
}

Event login_event(Client client, Outcome outcome, Details details) {
    std::string listener = client.listener;
    return {.client = std::move(client),
            .operation = std::string(kLogin),
            .resource_type = "listener",
            .resource = std::move(listener),
            .outcome = outcome,
            .details = std::move(details)};
}

}  // namespace

std::string_view name(Category category) {
    constexpr std::array names{"changes", "offsets", "logins", "refusals"};
    return names.at(static_cast<size_t>(category));
}

std::string_view name(Outcome outcome) {
    constexpr std::array names{"succeeded", "denied", "failed", "unknown", "dropped"};
    return names.at(static_cast<size_t>(outcome));
}

Outcome outcome_of(kafka::ErrorCode code) {
    using enum kafka::ErrorCode;
    switch (code) {
        case none:
            return Outcome::succeeded;
        case topic_authorization_failed:
        case group_authorization_failed:
        case cluster_authorization_failed:
        case transactional_id_authorization_failed:
        case delegation_token_authorization_failed:
        case delegation_token_owner_mismatch:
            return Outcome::denied;
        case request_timed_out:
        case not_controller:
        case unknown_server_error:
            return Outcome::unknown;
        default:
            return Outcome::failed;
    }
}

Event login_succeeded(Client client, std::string_view mechanism) {
    return login_event(std::move(client), Outcome::succeeded,
                       {{"mechanism", std::string(mechanism)}});
}

Event login_failed(Client client, std::string_view mechanism, std::string_view reason) {
    return login_event(std::move(client), Outcome::failed,
                       {{"mechanism", std::string(mechanism)}, {"reason", std::string(reason)}});
}

Category category_of(const Event& event) {
    if (event.outcome == Outcome::denied || event.outcome == Outcome::failed)
        return Category::refusals;
    if (event.operation == kLogin) return Category::logins;
    // Consumers that assign their own partitions commit as an administrator does, all the time.
    if (event.operation == kafka::api_of(kafka::ApiKey::offset_commit).name)
        return Category::offsets;
    // So does a link for each share group that reads at its source.
    if (event.operation == kafka::api_of(kafka::ApiKey::alter_share_group_offsets).name &&
        event.client.principal.starts_with(kLinkPrincipal))
        return Category::offsets;
    return Category::changes;
}

void clip(Event& event) {
    for (auto* text : {&event.client.principal, &event.client.address, &event.client.listener,
                       &event.client.client_id, &event.resource})
        clip_text(*text);
    size_t bytes = 0, kept = 0;
    for (auto& detail : event.details) {
        clip_text(detail.first);
        clip_text(detail.second);
        bytes += detail_bytes(detail);
        if (bytes > kMaxDetailsBytes) break;
        ++kept;
    }
    if (kept == event.details.size()) return;
    const size_t omitted = event.details.size() - kept;
    event.details.resize(kept);
    event.details.emplace_back("omitted", std::to_string(omitted));
    event.details.shrink_to_fit();
}

size_t size_bytes(const Event& event) {
    const Client& client = event.client;
    size_t bytes = kRecordOverheadBytes + client.principal.size() + client.address.size() +
                   client.listener.size() + client.client_id.size() + event.resource.size();
    for (const auto& detail : event.details) bytes += detail_bytes(detail);
    return bytes;
}

std::string to_json(const Event& event, int32_t broker, std::string_view id) {
    using Json = nlohmann::ordered_json;
    const auto or_null = [](std::string_view text) { return text.empty() ? Json() : Json(text); };
    Json out;
    out["version"] = kRecordVersion;
    out["id"] = id;
    out["time"] = absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ", absl::FromUnixMillis(event.time),
                                   absl::UTCTimeZone());
    out["broker"] = broker;
    out["principal"] = or_null(event.client.principal);
    out["address"] = or_null(event.client.address);
    out["listener"] = or_null(event.client.listener);
    out["client_id"] = or_null(event.client.client_id);
    out["operation"] = or_null(event.operation);
    out["resource_type"] = or_null(event.resource_type);
    out["resource"] = or_null(event.resource);
    out["outcome"] = name(event.outcome);
    out["error"] = event.error == kafka::ErrorCode::none ? Json() : Json(kafka::name(event.error));
    out["count"] = event.count;
    Json& details = out["details"] = Json::object();
    for (const auto& [key, value] : event.details) details[key] = value;
    return out.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace broker::audit
