#include "storage/journal/frame.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "common/base/crc32c.h"
#include "common/base/endian.h"

namespace storage::journal {
namespace {

constexpr base::TopicPartition orders{{1, 2}, 3};

void add(FrameWriter& frame, base::Offset segment, uint64_t position, const std::string& text) {
    std::ranges::copy(base::as_bytes(text),
                      frame.add(orders, segment, position, text.size()).begin());
}

base::Bytes written(FrameWriter& frame, const Header& header) {
    const base::View bytes = frame.finish(header);
    base::Bytes out(bytes.begin(), bytes.end());
    out.resize(frame.size());
    return out;
}

TEST(Frame, RoundTrips) {
    FrameWriter frame;
    EXPECT_TRUE(frame.empty());
    add(frame, 42, 7, "records");
    frame.forget(orders);
    const auto bytes =
        written(frame, {.number = 5, .oldest = 4, .writer_id = 10, .previous_writer_id = 9});
    const auto read = parse_frame(bytes);
    ASSERT_TRUE(read.ok() && *read) << read.status();
    const Frame& found = **read;
    EXPECT_EQ(found.header.number, 5u);
    EXPECT_EQ(found.header.oldest, 4u);
    EXPECT_EQ(found.size, block_bytes);
    ASSERT_EQ(found.entries.size(), 2u);
    EXPECT_EQ(found.entries[0].id, orders);
    EXPECT_EQ(found.entries[0].segment, 42);
    EXPECT_EQ(found.entries[0].position, 7u);
    EXPECT_EQ(base::as_text(found.entries[0].bytes), "records");
    EXPECT_TRUE(found.entries[1].forget);
}

TEST(Frame, ForgetsManyPartitionsInOneBlock) {
    FrameWriter frame;
    for (size_t i = 0; i < max_forgets_per_block; ++i) frame.forget(orders);
    EXPECT_EQ(frame.size(), block_bytes);
}

/// The example in docs/storage-format.md.
TEST(Frame, HasTheDocumentedLayout) {
    FrameWriter frame;
    add(frame, 42, 7, "abc");
    const auto bytes = written(frame, {.number = 5,
                                       .oldest = 4,
                                       .synced = 3,
                                       .writer_id = 10,
                                       .previous_writer_id = 9,
                                       .file_id = 8});
    const auto byte = [&](size_t at) { return std::to_integer<int>(bytes[at]); };
    EXPECT_EQ(byte(7), 1);    // format
    EXPECT_EQ(byte(15), 5);   // number
    EXPECT_EQ(byte(23), 4);   // oldest
    EXPECT_EQ(byte(31), 3);   // synced
    EXPECT_EQ(byte(39), 10);  // writer id
    EXPECT_EQ(byte(47), 9);   // previous writer id
    EXPECT_EQ(byte(55), 8);   // file id
    EXPECT_EQ(byte(59), 44);  // bytes of entries
    EXPECT_EQ(byte(60), 1);   // kind: segment
    EXPECT_EQ(byte(68), 1);   // topic id
    EXPECT_EQ(byte(76), 2);
    EXPECT_EQ(byte(80), 3);   // partition
    EXPECT_EQ(byte(88), 42);  // segment
    EXPECT_EQ(byte(96), 7);   // position
    EXPECT_EQ(byte(100), 3);  // bytes
    EXPECT_EQ(byte(101), 'a');
}

TEST(Frame, IsWrittenInWholeBlocks) {
    FrameWriter frame;
    add(frame, 0, 0, std::string(5000, 'x'));
    EXPECT_EQ(frame.finish({.number = 1}).size(), 2 * block_bytes);
}

TEST(Frame, IsNotParsedIfAnyByteIsLost) {
    FrameWriter frame;
    add(frame, 0, 0, std::string(5000, 'x'));
    const auto whole = written(frame, {.number = 1});
    ASSERT_EQ(whole.size(), 2 * block_bytes);
    for (const size_t at : {size_t{0}, size_t{20}, size_t{50}, size_t{4096}, size_t{5000}}) {
        base::Bytes torn = whole;
        torn[at] ^= std::byte{1};
        const auto read = parse_frame(torn);
        ASSERT_TRUE(read.ok()) << read.status();
        EXPECT_FALSE(*read) << at;
    }
    EXPECT_FALSE(*parse_frame(base::View(whole).first(block_bytes)));
    EXPECT_FALSE(*parse_frame(base::Bytes(block_bytes)));
}

TEST(Frame, ANewerFormatIsRejectedWithDowngradeAdvice) {
    constexpr size_t format_at = 4, end = 60;
    FrameWriter frame;
    auto bytes = written(frame, {.number = 1});
    base::store_be<uint32_t>(bytes.data() + format_at, 2);
    const base::View checked = base::View(bytes).subspan(format_at, end - format_at);
    base::store_be<uint32_t>(bytes.data(), base::crc32c(checked));
    const auto read = parse_frame(bytes);
    EXPECT_TRUE(absl::IsFailedPrecondition(read.status())) << read.status();
    const std::string why = base::message(read.status());
    EXPECT_NE(why.find("format 2, this version reads 1"), std::string::npos) << why;
    EXPECT_NE(why.find("log.sync.method=partition"), std::string::npos) << why;
}

TEST(Frame, DoesNotFollowAFrameOfAnotherWriter) {
    const Header last{.number = 7, .writer_id = 10};
    EXPECT_TRUE((Header{.number = 8, .writer_id = 11, .previous_writer_id = 10}.follows(last)));
    EXPECT_FALSE((Header{.number = 8, .writer_id = 10, .previous_writer_id = 9}.follows(last)));
    EXPECT_FALSE((Header{.number = 9, .writer_id = 10, .previous_writer_id = 10}.follows(last)));
}

}  // namespace
}  // namespace storage::journal
