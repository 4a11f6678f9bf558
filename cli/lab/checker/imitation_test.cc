#include "cli/lab/checker/imitation.h"

#include <gtest/gtest.h>

#include <set>

#include "cli/lab/checker/payload.h"
#include "common/base/crc32c.h"
#include "common/base/endian.h"

namespace lab {
namespace {

bool starts_with_a_frame(base::View bytes) {
    constexpr size_t head_bytes = 60;
    const size_t size = head_bytes + base::load_be<uint32_t>(bytes.data() + 56);
    return size <= bytes.size() &&
           base::crc32c(bytes.subspan(4, size - 4)) == base::load_be<uint32_t>(bytes.data());
}

TEST(Imitation, HasValidFramesAtEveryAlignment) {
    constexpr size_t block = 4096;
    for (const uint64_t variant : {dense_frames, uint64_t{1}}) {
        base::Bytes value(64 * block);
        imitate_formats(value, variant);
        std::set<size_t> alignments;
        for (size_t at = 0; at + block < value.size(); ++at)
            if (starts_with_a_frame(base::View(value).subspan(at, block)))
                alignments.insert(at % block);
        EXPECT_EQ(alignments.size(), block) << variant;
    }
}

TEST(Imitation, IsAValidPayload) {
    Payload payload{.run = 1, .value = {2, 3}, .partition = 4, .topic = "t"};
    const base::Bytes plain = encode_payload(payload, 200);
    payload.imitates = true;
    const base::Bytes bytes = encode_payload(payload, 200);
    EXPECT_NE(bytes, plain);
    EXPECT_EQ(receive_payload(bytes, 1, "t", 4).flags, 0);
}

}  // namespace
}  // namespace lab
