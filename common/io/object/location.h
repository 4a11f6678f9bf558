#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace io::object {

/// Where requests for the objects below an S3 URL go.
struct S3Location {
    std::string origin;       // https://HOST or https://HOST:PORT
    std::string host;         // for the header of that name
    std::string bucket_path;  // "/BUCKET", or empty if the host names the bucket
    std::string prefix;       // of all keys; empty, or ends with '/'
    std::string region;

    bool operator==(const S3Location&) const = default;
};

inline bool is_s3_url(std::string_view url) { return url.starts_with("s3://"); }

/// Where a request names its bucket.
enum class Addressing : uint8_t {
    automatic,  // in the host for Amazon S3, and in the path for other servers
    path,
    virtual_host,
};

/// `url` is s3://BUCKET/PREFIX. An empty `endpoint` means Amazon's. kInvalidArgument names the
/// option that is wrong.
base::Result<S3Location> s3_location(std::string_view url, std::string_view endpoint,
                                     std::string_view region, Addressing = Addressing::automatic);
/// The domain of Amazon's services in that region.
inline const char* amazon_domain(std::string_view region) {
    return region.starts_with("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
}
/// The absolute path of a folder that is given as a path or as a file:// URL.
base::Result<std::string> folder_location(std::string_view url);

}  // namespace io::object
