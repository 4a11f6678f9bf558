#pragma once
#include <filesystem>
#include <string_view>

namespace base {

/// For tests: the absolute location of `path` in the source tree. It is relative to the
/// program's own, so that checkouts can share compiled objects and results.
///
/// A test must reach every file and folder of the tree through this function. It appends `path` to
/// the file $TEST_DATA_LIST, from which CI learns which changes require the test to run again.
std::filesystem::path source_tree(std::string_view path);

}  // namespace base
