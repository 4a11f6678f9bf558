#include "cli/schemas/transport.h"

#include <algorithm>
#include <array>
#include <memory>

#include "cli/client/access.h"
#include "io/tls/curl.h"

namespace cli {
namespace {

constexpr size_t kMaxRegistryResponseBytes = size_t{256} << 20;
constexpr long kRegistryConnectTimeoutMs = 5000;

size_t append_response(const char* bytes, size_t, size_t size, void* to) {
    auto& out = *static_cast<std::string*>(to);
    if (out.size() + size > kMaxRegistryResponseBytes) return 0;  // ends the transfer
    out.append(bytes, size);
    return size;
}

class CurlSession {
  public:
    explicit CurlSession(const RegistrySettings& settings);

    base::Result<RegistryResponse> send(const std::string& url, const RegistryRequest&,
                                        std::chrono::milliseconds timeout);

  private:
    void set_credentials(bool send);
    base::Status transfer_error(CURLcode, const std::string& url) const;

    std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_{nullptr,
                                                                         &curl_slist_free_all};
    std::array<char, CURL_ERROR_SIZE> error_{};
    std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_{curl_easy_init(),
                                                                &curl_easy_cleanup};
    std::string user_, password_, token_, token_file_, option_;
    bool requires_https_;
};

CurlSession::CurlSession(const RegistrySettings& settings)
    : user_(settings.user),
      password_(settings.password),
      token_(settings.token),
      token_file_(settings.token_file),
      option_(settings.option),
      requires_https_(settings.requires_https) {
    CURL* curl = handle_.get();
    CHECK(curl != nullptr);
    for (const char* header : {"Content-Type: application/vnd.schemaregistry.v1+json", "Expect:"})
        headers_.reset(curl_slist_append(headers_.release(), header));
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers_.get());
    curl_easy_setopt(curl, CURLOPT_USERAGENT, "moldau/" MOLDAU_VERSION);
    curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);  // a subject may be named ".."
    curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, kRegistryConnectTimeoutMs);
    curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error_.data());
    curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, &append_response);
    // These hosts were just reached without the proxy that the environment may name.
    if (settings.discovered) curl_easy_setopt(curl, CURLOPT_PROXY, "");
    if (!settings.tls.config.check_names) curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
    io::tls::use_stores(curl, settings.tls);
}

void CurlSession::set_credentials(bool send) {
    if (!token_file_.empty()) token_ = read_token(token_file_).value_or(token_);
    const auto value = [send](const std::string& text) {
        return send && !text.empty() ? text.c_str() : nullptr;
    };
    CURL* curl = handle_.get();
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, token_.empty() ? CURLAUTH_BASIC : CURLAUTH_BEARER);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, value(token_));
    curl_easy_setopt(curl, CURLOPT_USERNAME, value(user_));
    curl_easy_setopt(curl, CURLOPT_PASSWORD, value(password_));
}

base::Result<RegistryResponse> CurlSession::send(const std::string& url,
                                                 const RegistryRequest& request,
                                                 std::chrono::milliseconds timeout) {
    CURL* curl = handle_.get();
    RegistryResponse out;
    const bool withholds = requires_https_ && !url.starts_with("https:");
    set_credentials(!withholds);
    curl_easy_setopt(curl, CURLOPT_URL, (url + request.path).c_str());
    if (request.body.empty()) curl_easy_setopt(curl, CURLOPT_HTTPGET, 1L);
    else curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body.c_str());
    curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, request.method.c_str());
    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, std::max<long>(timeout.count(), 1));
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, &out.body);
    if (const CURLcode code = curl_easy_perform(curl); code != CURLE_OK)
        return transfer_error(code, url);
    long status = 0;
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    out.status = static_cast<int>(status);
    if (out.status == 401 && withholds)
        return absl::PermissionDeniedError(
            url +
            " requires a log-in, but has no TLS to protect the credentials\nUse https, or send "
            "them anyway with basic.auth.user.info=USER:PASSWORD in the file of " +
            option_ + ".");
    return out;
}

base::Status CurlSession::transfer_error(CURLcode code, const std::string& url) const {
    const std::string why =
        url + ": " + (error_.front() != '\0' ? error_.data() : curl_easy_strerror(code));
    switch (code) {
        case CURLE_OPERATION_TIMEDOUT:
            return absl::DeadlineExceededError(why);
        case CURLE_WRITE_ERROR:
            return base::exhausted(url + ": the response is larger than 256 MiB");
        case CURLE_PEER_FAILED_VERIFICATION:
            return base::precondition(
                why + "\nTo trust a private authority, set ssl.ca.location in the file of " +
                option_ + ".");
        default:
            return base::unavailable(why);
    }
}

}  // namespace

RegistryTransport curl_transport(const RegistrySettings& settings) {
    return [session = std::make_shared<CurlSession>(settings)](
               const std::string& url, const RegistryRequest& request,
               std::chrono::milliseconds timeout) { return session->send(url, request, timeout); };
}

}  // namespace cli
