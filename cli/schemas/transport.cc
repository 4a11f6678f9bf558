#include "cli/schemas/transport.h"

#include <memory>

#include "cli/client/access.h"
#include "common/io/http/transfer.h"

namespace cli {
namespace {

constexpr size_t kMaxRegistryResponseBytes = size_t{256} << 20;
constexpr long kRegistryConnectTimeoutMs = 5000;

class CurlSession {
  public:
    explicit CurlSession(const RegistrySettings& settings);

    base::Result<RegistryResponse> send(const std::string& url, const RegistryRequest&,
                                        std::chrono::milliseconds timeout);

  private:
    void set_credentials(bool send);
    base::Status transfer_error(const http::ClientResponse&, const std::string& url) const;

    http::Transfer transfer_;
    std::string user_, password_, token_, token_file_, option_;
    bool requires_https_;
};

CurlSession::CurlSession(const RegistrySettings& settings)
    : transfer_(settings.tls),
      user_(settings.user),
      password_(settings.password),
      token_(settings.token),
      token_file_(settings.token_file),
      option_(settings.option),
      requires_https_(settings.requires_https) {
    CURL* curl = transfer_.handle();
    curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, 1L);  // a subject may be named ".."
    curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, kRegistryConnectTimeoutMs);
    // These hosts were just reached without the proxy that the environment may name.
    if (settings.discovered) curl_easy_setopt(curl, CURLOPT_PROXY, "");
    if (!settings.tls.config.check_names) curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
}

void CurlSession::set_credentials(bool send) {
    if (!token_file_.empty()) token_ = read_token(token_file_).value_or(token_);
    const auto value = [send](const std::string& text) {
        return send && !text.empty() ? text.c_str() : nullptr;
    };
    CURL* curl = transfer_.handle();
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, token_.empty() ? CURLAUTH_BASIC : CURLAUTH_BEARER);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, value(token_));
    curl_easy_setopt(curl, CURLOPT_USERNAME, value(user_));
    curl_easy_setopt(curl, CURLOPT_PASSWORD, value(password_));
}

base::Result<RegistryResponse> CurlSession::send(const std::string& url,
                                                 const RegistryRequest& request,
                                                 std::chrono::milliseconds timeout) {
    const bool withholds = requires_https_ && !url.starts_with("https:");
    set_credentials(!withholds);
    const base::View body = base::as_bytes(request.body);
    const auto response =
        transfer_.run({.method = request.method,
                       .url = url + request.path,
                       .headers = {"Content-Type: application/vnd.schemaregistry.v1+json"},
                       .body = {body.begin(), body.end()},
                       .max_response_bytes = kMaxRegistryResponseBytes,
                       .timeout = timeout});
    if (response.code != CURLE_OK) return transfer_error(response, url);
    RegistryResponse out;
    out.status = response.status;
    out.body = base::as_text(response.body);
    if (out.status == 401 && withholds)
        return absl::PermissionDeniedError(
            url +
            " requires a log-in, but has no TLS to protect the credentials\nUse https, or send "
            "them anyway with basic.auth.user.info=USER:PASSWORD in the file of " +
            option_ + ".");
    return out;
}

base::Status CurlSession::transfer_error(const http::ClientResponse& response,
                                         const std::string& url) const {
    const std::string why = url + ": " + response.error;
    switch (response.code) {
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
