#pragma once
#include <map>
#include <string>

#include "common/base/time.h"
#include "common/io/object/credentials.h"

namespace io::object {

struct S3Request {
    std::string method;
    std::string path;                            // not encoded
    std::map<std::string, std::string> query;    // likewise
    std::map<std::string, std::string> headers;  // names in lower case

    /// The path and the query, encoded as they are signed.
    std::string target() const;
};

/// Adds the headers of AWS Signature Version 4. The request must have `host` and
/// `x-amz-content-sha256`.
void sign(S3Request&, const Credentials&, const std::string& region, base::TimestampMs now);

}  // namespace io::object
