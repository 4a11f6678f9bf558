#include "common/io/object/location.h"

#include <algorithm>
#include <filesystem>
#include <span>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace io::object {

namespace {

bool has_only(std::string_view text, std::string_view punctuation) {
    return !text.empty() && std::ranges::all_of(text, [&](char c) {
        return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
               punctuation.find(c) != std::string_view::npos;
    });
}

/// Never quotes the endpoint, which may have a password in it.
base::Status set_endpoint(S3Location& location, std::string_view endpoint,
                          const std::string& subdomain) {
    while (endpoint.ends_with('/')) endpoint.remove_suffix(1);
    for (const std::string_view scheme : {"https://", "http://"}) {
        if (!endpoint.starts_with(scheme) || !has_only(endpoint.substr(scheme.size()), "-._:[]"))
            continue;
        location.host = subdomain + std::string(endpoint.substr(scheme.size()));
        location.origin = std::string(scheme) + location.host;
        return base::ok();
    }
    return base::invalid(
        "bucket.endpoint must be https://HOST:PORT or http://HOST:PORT, without a path or a user");
}

}  // namespace

base::Result<S3Location> s3_location(std::string_view url, std::string_view endpoint,
                                     std::string_view region, Addressing addressing) {
    const std::vector<std::string> parts = absl::StrSplit(
        std::string(url.substr(std::string_view("s3://").size())), '/', absl::SkipEmpty());
    if (parts.empty() || !has_only(parts.front(), "-._"))
        return base::invalid(
            "bucket.url must be s3://BUCKET or s3://BUCKET/PREFIX; a server's address belongs in "
            "bucket.endpoint");
    if (!has_only(region, "-_")) return base::invalid("bucket.region is not the name of a region");
    S3Location out{.region = std::string(region)};
    for (const std::string& folder : std::span(parts).subspan(1)) {
        if (folder == "." || folder == "..")
            return base::invalid("bucket.url must not have . or .. in its prefix");
        out.prefix += folder + "/";
    }
    const std::string& bucket = parts.front();
    // Amazon's certificates don't cover a bucket's name that has dots.
    const bool is_in_host = addressing == Addressing::automatic
                                ? endpoint.empty() && !absl::StrContains(bucket, '.')
                                : addressing == Addressing::virtual_host;
    if (!is_in_host) out.bucket_path = "/" + bucket;
    const std::string amazon = absl::StrCat("https://s3.", out.region, ".", amazon_domain(region));
    RETURN_IF_ERROR(
        set_endpoint(out, endpoint.empty() ? amazon : endpoint, is_in_host ? bucket + "." : ""));
    return out;
}

base::Result<std::string> folder_location(std::string_view url) {
    constexpr std::string_view scheme = "file://";
    if (url.starts_with(scheme)) url.remove_prefix(scheme.size());
    if (!url.starts_with('/'))
        return base::invalid(
            "bucket.url must be s3://BUCKET/PREFIX or the absolute path of a folder; a server's "
            "address belongs in bucket.endpoint");
    return std::filesystem::path(url).lexically_normal().string();
}

}  // namespace io::object
