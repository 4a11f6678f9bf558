#include "broker/access/jwks_endpoint.h"

#include <optional>

#include "common/base/text_file.h"
#include "common/io/http/transfer.h"
#include "common/io/shard.h"

namespace broker {

namespace {

constexpr const char* kJwksUrl = "sasl.oauthbearer.jwks.endpoint.url";
constexpr size_t kMaxJwksBytes = 1 << 20;
constexpr long kMaxRedirects = 20;  // as in Java

base::Result<io::tls::Material> read_stores(const identity::JaasLogin& jaas) {
    const auto option = [&jaas](std::string_view name) -> std::optional<std::string> {
        const auto* value = jaas.find(std::string(name));
        if (value == nullptr || value->empty()) return std::nullopt;
        return *value;
    };
    auto material = io::tls::read_material(option, io::wall_clock());
    if (material.ok()) return material;
    return base::invalid("oauthbearer.sasl.jaas.config: " + base::message(material.status()));
}

base::Result<std::string> download_jwks(const std::string& url, const io::tls::Material& material,
                                        const std::atomic<bool>& cancelled) {
    http::Transfer transfer(material);
    // Never follow a redirect from https to plain http.
    const char* protocols = url.starts_with("https:") ? "https" : "http,https";
    curl_easy_setopt(transfer.handle(), CURLOPT_PROTOCOLS_STR, protocols);
    curl_easy_setopt(transfer.handle(), CURLOPT_FOLLOWLOCATION, 1L);
    curl_easy_setopt(transfer.handle(), CURLOPT_MAXREDIRS, kMaxRedirects);
    curl_easy_setopt(transfer.handle(), CURLOPT_FAILONERROR, 1L);
    const auto response =
        transfer.run({.url = url, .max_response_bytes = kMaxJwksBytes}, &cancelled);
    const CURLcode code = response.code;
    if (code == CURLE_OK) return std::string(base::as_text(response.body));
    if (code == CURLE_WRITE_ERROR) return base::unavailable("the response is longer than 1 MiB");
    if (code == CURLE_UNSUPPORTED_PROTOCOL)
        return base::unavailable(std::string("redirected to a protocol other than ") + protocols);
    std::string why = response.error;
    if (code == CURLE_PEER_FAILED_VERIFICATION)
        why +=
            "; a private authority is named by ssl.truststore.location=\"FILE\" in "
            "listener.name.NAME.oauthbearer.sasl.jaas.config";
    return base::unavailable(why);
}

}  // namespace

std::string url_without_secrets(std::string_view url) {
    const size_t slashes = url.find("://");
    if (slashes == std::string_view::npos) return std::string(url);
    const std::string scheme(url.substr(0, slashes + 3));
    // A password may contain an unescaped '/' or '?', and a query an '@'.
    const size_t at = url.rfind('@');
    const size_t host = at == std::string_view::npos ? scheme.size() : at + 1;
    const size_t query = url.find('?');
    return scheme + (query < host ? "(hidden)" : std::string(url.substr(host, query - host)));
}

base::Result<JwksEndpoint> JwksEndpoint::open(const config::ListenerView& options) {
    JwksEndpoint out;
    out.url_ = options.get(kJwksUrl).value_or("");
    if (out.url_.empty())
        return base::invalid(std::string(kJwksUrl) +
                             " is not set: without the issuer's keys no token can be verified");
    const auto jaas = options.get("OAUTHBEARER", "sasl.jaas.config");
    if (!jaas || !out.url_.starts_with("https:")) return out;
    ASSIGN_OR_RETURN(out.jaas_, identity::parse_jaas(*jaas));
    RETURN_IF_ERROR(read_stores(out.jaas_).status());
    return out;
}

std::string JwksEndpoint::name() const { return is_file() ? url_ : url_without_secrets(url_); }

base::Result<std::string> JwksEndpoint::fetch(const std::atomic<bool>& cancelled) const {
    if (is_file()) {
        std::string path = url_.substr(url_.find(':') + 1);
        if (path.starts_with("//")) path.erase(0, 2);
        return base::read_text_file(path);
    }
    ASSIGN_OR_RETURN(const auto material, read_stores(jaas_));
    return download_jwks(url_, material, cancelled);
}

}  // namespace broker
