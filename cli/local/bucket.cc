#include "cli/local/bucket.h"

#include <filesystem>

#include "cli/terminal/files.h"
#include "storage/tiering/key_ring.h"

namespace cli::local {

namespace {

std::string bucket_path(const std::string& cluster_path) { return cluster_path + "/bucket"; }
std::string bucket_key_path(const std::string& cluster_path) {
    return cluster_path + "/bucket.key";
}

}  // namespace

base::Status create_bucket(const std::string& cluster_path) {
    const std::string path = bucket_path(cluster_path);
    std::error_code error;
    std::filesystem::create_directory(path, error);
    if (error) return base::internal("can't create " + path + ": " + error.message());
    const std::string key_path = bucket_key_path(cluster_path);
    if (std::filesystem::exists(key_path, error)) return base::ok();
    return write_file(key_path, tiering::KeyRing::new_key() + "\n", secret_mode);
}

std::vector<std::string> bucket_options(const std::string& cluster_path) {
    const std::string path = bucket_path(cluster_path);
    if (std::error_code error; !std::filesystem::is_directory(path, error)) return {};
    std::vector<std::string> options{"remote.log.storage.system.enable=true", "bucket.url=" + path};
    if (std::error_code error; std::filesystem::exists(bucket_key_path(cluster_path), error))
        options.push_back("bucket.key.file=" + bucket_key_path(cluster_path));
    return options;
}

}  // namespace cli::local
