#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "common/io/http/transfer.h"
#include "common/kafka/printable.h"
#include "common/kafka_client/token_source.h"

namespace kafka_client {
namespace {

constexpr size_t max_token_response_bytes = 256 << 10;

base::Bytes form_of(const TokenEndpoint& endpoint) {
    std::string form = "grant_type=client_credentials";
    if (!endpoint.scope.empty()) form += "&scope=" + http::percent_encode(endpoint.scope);
    const base::View bytes = base::as_bytes(form);
    return {bytes.begin(), bytes.end()};
}

std::string string_in(const nlohmann::json& object, const char* key) {
    const auto found = object.find(key);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

/// `expires_in` is optional, and some issuers send it as a string.
int64_t lifetime_ms_in(const nlohmann::json& object) {
    constexpr int64_t default_seconds = 60, max_seconds = 365 * 24 * 3600;
    const auto found = object.find("expires_in");
    int64_t seconds = 0;
    if (found != object.end() && found->is_number_integer()) seconds = found->get<int64_t>();
    else if (!absl::SimpleAtoi(string_in(object, "expires_in"), &seconds))
        seconds = default_seconds;
    return std::clamp<int64_t>(seconds, 0, max_seconds) * 1000;
}

/// Errors quote only the issuer's error code: a client chose the URL, and must not read through it.
base::Result<IssuedToken> parse_token_response(int http_status, std::string_view body) {
    const auto json = nlohmann::json::parse(body, nullptr, /*allow_exceptions=*/false);
    if (http_status == 200) {
        IssuedToken token{string_in(json, "access_token"), lifetime_ms_in(json)};
        if (!token.value.empty()) return token;
        return base::unavailable("the response of the token endpoint has no access_token");
    }
    const std::string text =
        "the token endpoint responded with HTTP " + std::to_string(http_status);
    if (http_status != 400 && http_status != 401) return base::unavailable(text);
    const std::string code = string_in(json, "error");
    return absl::UnauthenticatedError(text + (code.empty() ? "" : ": " + kafka::printable(code)) +
                                      "\nCheck the client id, the client secret and the scope.");
}

}  // namespace

base::Result<IssuedToken> request_token(const TokenEndpoint& endpoint,
                                        const std::atomic<bool>& cancelled) {
    http::Transfer transfer(endpoint.tls);
    curl_easy_setopt(transfer.handle(), CURLOPT_USERNAME, endpoint.client_id.c_str());
    curl_easy_setopt(transfer.handle(), CURLOPT_PASSWORD, endpoint.client_secret.c_str());
    const auto response = transfer.run({.method = "POST",
                                        .url = endpoint.url,
                                        .body = form_of(endpoint),
                                        .max_response_bytes = max_token_response_bytes},
                                       &cancelled);
    if (response.code != CURLE_OK)
        return base::unavailable("can't reach the token endpoint: " + response.error +
                                 (response.code == CURLE_PEER_FAILED_VERIFICATION
                                      ? "\nName its certificate authority in https.ca.location."
                                      : ""));
    return parse_token_response(response.status, base::as_text(response.body));
}

}  // namespace kafka_client
