#include "common/base/source_tree.h"

#include <cstdlib>
#include <fstream>

namespace base {

std::filesystem::path source_tree(std::string_view path) {
    if (const char* list = std::getenv("TEST_DATA_LIST")) {
        std::ofstream file(list, std::ios::app);
        // A path that is missing from the list would let CI skip a test whose data has changed.
        if (!(file << path << std::endl)) std::abort();
    }
    const auto programs = std::filesystem::read_symlink("/proc/self/exe").parent_path();
    return (programs / MOLDAU_SOURCE_TREE / path).lexically_normal();
}

}  // namespace base
