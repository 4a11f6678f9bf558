#include "common/io/object/signature.h"

#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "common/io/http/transfer.h"
#include "common/security/identity/crypto.h"

namespace io::object {

namespace {

constexpr auto kSha256 = identity::Hash::sha256;

std::string encoded_query(const S3Request& request) {
    std::vector<std::string> pairs;
    pairs.reserve(request.query.size());
    for (const auto& [name, value] : request.query)
        pairs.push_back(name + "=" + http::percent_encode(value));
    return absl::StrJoin(pairs, "&");
}

std::string header_names(const S3Request& request) {
    return absl::StrJoin(request.headers, ";",
                         [](std::string* out, const auto& header) { *out += header.first; });
}

std::string canonical_form(const S3Request& request) {
    return absl::StrCat(request.method, "\n", http::percent_encode(request.path, "/"), "\n",
                        encoded_query(request), "\n",
                        absl::StrJoin(request.headers, "\n", absl::PairFormatter(":")), "\n\n",
                        header_names(request), "\n", request.headers.at("x-amz-content-sha256"));
}

}  // namespace

std::string S3Request::target() const {
    return http::percent_encode(path, "/") + (query.empty() ? "" : "?" + encoded_query(*this));
}

void sign(S3Request& request, const Credentials& credentials, const std::string& region,
          base::TimestampMs now) {
    const std::string time =
        absl::FormatTime("%Y%m%dT%H%M%SZ", absl::FromUnixMillis(now), absl::UTCTimeZone());
    request.headers["x-amz-date"] = time;
    if (!credentials.session_token.empty())
        request.headers["x-amz-security-token"] = credentials.session_token;
    const std::vector<std::string> scope{time.substr(0, 8), region, "s3", "aws4_request"};
    std::string key = "AWS4" + credentials.secret_access_key;
    for (const std::string& part : scope) key = identity::hmac(kSha256, key, part);
    const std::string text =
        absl::StrCat("AWS4-HMAC-SHA256\n", time, "\n", absl::StrJoin(scope, "/"), "\n",
                     absl::BytesToHexString(identity::digest(kSha256, canonical_form(request))));
    std::string authorization =
        absl::StrCat("AWS4-HMAC-SHA256 Credential=", credentials.access_key_id, "/",
                     absl::StrJoin(scope, "/"), ", SignedHeaders=", header_names(request),
                     ", Signature=", absl::BytesToHexString(identity::hmac(kSha256, key, text)));
    request.headers["authorization"] = std::move(authorization);
}

}  // namespace io::object
