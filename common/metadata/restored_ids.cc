#include "common/metadata/restored_ids.h"

#include "common/base/bytes.h"
#include "common/base/endian.h"
#include "common/security/identity/crypto.h"

namespace metadata {

namespace {

base::Uuid derived_uuid(const std::string& text) {
    const std::string digest = identity::digest(identity::Hash::sha256, text);
    const base::View bytes = base::as_bytes(digest);
    return base::Uuid::from_random(base::load_be<uint64_t>(bytes.data()),
                                   base::load_be<uint64_t>(&bytes[sizeof(uint64_t)]));
}

}  // namespace

std::string restored_cluster_id(const std::string& identity) {
    return derived_uuid(identity).to_string();
}

base::Uuid restored_log_dir_id(const std::string& cluster_id, base::BrokerId broker) {
    return derived_uuid(cluster_id + "\n" + std::to_string(broker.value));
}

}  // namespace metadata
