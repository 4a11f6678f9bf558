#include "cli/local/bucket.h"

#include <filesystem>

namespace cli::local {

namespace {

std::string bucket_path(const std::string& cluster_path) { return cluster_path + "/bucket"; }

}  // namespace

base::Status create_bucket(const std::string& cluster_path) {
    const std::string path = bucket_path(cluster_path);
    std::error_code error;
    std::filesystem::create_directory(path, error);
    return error ? base::internal("can't create " + path + ": " + error.message()) : base::ok();
}

std::vector<std::string> bucket_options(const std::string& cluster_path) {
    const std::string path = bucket_path(cluster_path);
    if (std::error_code error; !std::filesystem::is_directory(path, error)) return {};
    return {"remote.log.storage.system.enable=true", "bucket.url=" + path};
}

}  // namespace cli::local
