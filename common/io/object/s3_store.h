#pragma once
#include <memory>
#include <string>

#include "common/io/object/credentials.h"
#include "common/io/object/location.h"
#include "common/io/object/store.h"
#include "common/io/shard.h"
#include "common/io/tls/options.h"

namespace io::object {

/// How the store encrypts new objects itself. Empty: as the bucket's default says.
struct ServerEncryption {
    std::string algorithm;  // AES256 or aws:kms
    std::string kms_key_id;
};

/// A bucket of Amazon S3 or a compatible server. Rejected credentials are kUnavailable, as they may
/// be renewed. Requests are signed on the pool of `threads`, whose work the store must outlive.
std::unique_ptr<Store> s3_store(S3Location, std::unique_ptr<CredentialSource>, tls::Material,
                                Shards& threads, ServerEncryption = {});

}  // namespace io::object
