#pragma once
#include <curl/curl.h>
#include <unistd.h>

#include <cstdlib>
#include <string>

#include "common/base/check.h"
#include "common/io/tls/options.h"

namespace io::tls {

/// On another distribution, a bundled libcurl does not find its file of authorities. It then uses
/// OpenSSL's, which the program has located at startup.
inline void use_system_authorities(CURL* curl) {
    char* built_in = nullptr;
    curl_easy_getinfo(curl, CURLINFO_CAINFO, &built_in);
    if (built_in != nullptr && access(built_in, R_OK) != 0)
        curl_easy_setopt(curl, CURLOPT_CAINFO, std::getenv("SSL_CERT_FILE"));
}

/// Gives a libcurl handle copies of the trusted authorities and of the client's key.
inline void use_stores(CURL* curl, const Material& material) {
    const auto set_pem = [curl](CURLoption option, std::string pem) {
        curl_blob blob{.data = pem.data(), .len = pem.size(), .flags = CURL_BLOB_COPY};
        CHECK(curl_easy_setopt(curl, option, &blob) == CURLE_OK);
    };
    if (material.config.trusted.empty()) {
        use_system_authorities(curl);
    } else {
        set_pem(CURLOPT_CAINFO_BLOB, identity::to_pem(material.config.trusted));
        // A trust store replaces the system's authorities.
        curl_easy_setopt(curl, CURLOPT_CAINFO, nullptr);
        curl_easy_setopt(curl, CURLOPT_CAPATH, nullptr);
    }
    if (!material.identity) return;
    set_pem(CURLOPT_SSLCERT_BLOB, identity::to_pem(material.identity->chain));
    set_pem(CURLOPT_SSLKEY_BLOB, identity::to_pem(*material.identity->key));
}

}  // namespace io::tls
