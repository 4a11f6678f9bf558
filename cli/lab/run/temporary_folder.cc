#include "cli/lab/run/temporary_folder.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

namespace lab {

base::Result<TemporaryFolder> TemporaryFolder::make() {
    std::error_code error;
    const auto parent = std::filesystem::temp_directory_path(error);
    if (error) return base::precondition("TMPDIR is no directory: " + error.message());
    std::string path = std::filesystem::canonical(parent, error).string() + "/moldau-lab-XXXXXX";
    if (::mkdtemp(path.data()) == nullptr)
        return base::internal("can't make " + path + ": " + std::strerror(errno));
    return TemporaryFolder(std::move(path));
}

base::Result<TemporaryFolder> TemporaryFolder::kept_at(const std::string& path) {
    std::error_code error;
    std::filesystem::create_directories(path, error);
    if (error) return base::precondition("can't make " + path + ": " + error.message());
    for (const char* left : {"/cluster", "/clients.history"})
        if (std::filesystem::exists(path + left, error))
            return base::precondition(path + " has a run already");
    TemporaryFolder out(std::filesystem::canonical(path, error).string());
    out.keep();
    return out;
}

TemporaryFolder::TemporaryFolder(TemporaryFolder&& other) noexcept
    : path_(std::exchange(other.path_, {})), kept_(other.kept_) {}

TemporaryFolder::~TemporaryFolder() {
    std::error_code ignored;  // leftover files are harmless
    if (!path_.empty() && !kept_) std::filesystem::remove_all(path_, ignored);
}

}  // namespace lab
