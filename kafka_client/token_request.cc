#include <curl/curl.h>

#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>

#include "absl/strings/numbers.h"
#include "base/check.h"
#include "io/tls/curl.h"
#include "kafka/printable.h"
#include "kafka_client/token_source.h"

namespace kafka_client {
namespace {

constexpr size_t max_token_response_bytes = 256 << 10;
constexpr long token_timeout_seconds = 10;

size_t append_token_response(const char* bytes, size_t, size_t size, void* to) {
    auto& body = *static_cast<std::string*>(to);
    if (body.size() + size > max_token_response_bytes) return 0;  // fails the transfer
    body.append(bytes, size);
    return size;
}

std::string form_of(CURL* curl, const TokenEndpoint& endpoint) {
    std::string form = "grant_type=client_credentials";
    if (endpoint.scope.empty()) return form;
    const std::unique_ptr<char, decltype(&curl_free)> scope(
        curl_easy_escape(curl, endpoint.scope.c_str(), 0), &curl_free);
    CHECK(scope != nullptr);
    return form + "&scope=" + scope.get();
}

/// Like curl_easy_perform(), but notices a cancellation within milliseconds: a shard waits for it.
CURLcode perform(CURL* curl, const std::atomic<bool>& cancelled) {
    constexpr int poll_ms = 5;
    const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi(curl_multi_init(),
                                                                      &curl_multi_cleanup);
    CHECK(multi != nullptr);
    curl_multi_add_handle(multi.get(), curl);
    int running = 0;
    while (curl_multi_perform(multi.get(), &running) == CURLM_OK && running > 0 && !cancelled)
        curl_multi_poll(multi.get(), nullptr, 0, poll_ms, nullptr);
    int queued = 0;
    const CURLMsg* message = curl_multi_info_read(multi.get(), &queued);
    const CURLcode code = message != nullptr ? message->data.result : CURLE_ABORTED_BY_CALLBACK;
    curl_multi_remove_handle(multi.get(), curl);
    return code;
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
base::Result<IssuedToken> parse_token_response(long http_status, const std::string& body) {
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
    std::string body;
    std::array<char, CURL_ERROR_SIZE> error{};
    const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> owner(curl_easy_init(),
                                                                    &curl_easy_cleanup);
    CURL* curl = owner.get();
    CHECK(curl != nullptr);
    curl_easy_setopt(curl, CURLOPT_URL, endpoint.url.c_str());
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(curl, CURLOPT_USERNAME, endpoint.client_id.c_str());
    curl_easy_setopt(curl, CURLOPT_PASSWORD, endpoint.client_secret.c_str());
    curl_easy_setopt(curl, CURLOPT_COPYPOSTFIELDS, form_of(curl, endpoint).c_str());
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);  // doesn't wait for a name lookup
    curl_easy_setopt(curl, CURLOPT_TIMEOUT, token_timeout_seconds);
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error.data());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &append_token_response);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &body);
    io::tls::use_stores(curl, endpoint.tls);
    if (const CURLcode code = perform(curl, cancelled); code != CURLE_OK)
        return base::unavailable(std::string("can't reach the token endpoint: ") +
                                 (error.front() != '\0' ? error.data() : curl_easy_strerror(code)) +
                                 (code == CURLE_PEER_FAILED_VERIFICATION
                                      ? "\nName its certificate authority in https.ca.location."
                                      : ""));
    long http_status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &http_status);
    return parse_token_response(http_status, body);
}

}  // namespace kafka_client
