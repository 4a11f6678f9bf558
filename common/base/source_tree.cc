#include "common/base/source_tree.h"

namespace base {

std::filesystem::path source_tree(std::string_view path) {
    return std::filesystem::path(MOLDAU_SOURCE_TREE) / path;
}

}  // namespace base
