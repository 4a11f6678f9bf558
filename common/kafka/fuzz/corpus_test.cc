#include "common/kafka/fuzz/frame.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "common/base/source_tree.h"

namespace kafka {
namespace {

TEST(FuzzFrame, TheCorpusIsTakenWithoutFault) {
    size_t files = 0;
    for (const auto& entry :
         std::filesystem::directory_iterator(base::source_tree("tests/fuzz/corpus/frame"))) {
        SCOPED_TRACE(entry.path());
        std::ifstream in(entry.path(), std::ios::binary);
        const std::string bytes{std::istreambuf_iterator<char>(in), {}};
        fuzz_frame(reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size());
        ++files;
    }
    EXPECT_GT(files, 0u);
}

}  // namespace
}  // namespace kafka
