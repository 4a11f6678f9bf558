#pragma once
#include <filesystem>
#include <string_view>

namespace base {

/// For tests: the absolute location of `path` in the source tree. Test files are compiled without
/// absolute paths, so that checkouts can share compiled objects.
std::filesystem::path source_tree(std::string_view path);

}  // namespace base
