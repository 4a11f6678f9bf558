#include "common/base/pieces.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/base/varint.h"

namespace base {
namespace {

/// Splits `text` into pieces of `size` bytes, with empty pieces in between.
std::vector<View> split(std::string_view text, size_t size) {
    std::vector<View> out;
    for (size_t at = 0; at < text.size(); at += size) {
        out.push_back(as_bytes(text.substr(at, size)));
        out.emplace_back();
    }
    return out;
}

std::string text_of(const Pieces& pieces) {
    Bytes out(pieces.size());
    pieces.copy(out);
    return std::string(as_text(out));
}

TEST(PiecesTest, ReadsTheSameBytesForAnySplit) {
    const std::string text = "all that was sent";
    for (size_t size = 1; size <= text.size(); ++size) {
        const auto parts = split(text, size);
        for (size_t first = 0; first <= text.size(); ++first) {
            Pieces rest{std::span(parts)};
            const Pieces front = rest.take(first);
            EXPECT_EQ(text_of(front), text.substr(0, first)) << size;
            EXPECT_EQ(text_of(rest), text.substr(first)) << size;
            EXPECT_EQ(front.in_place(first).has_value(), first <= size) << size << " " << first;
        }
    }
}

TEST(PiecesTest, ATakenPrefixEndsAtItsSize) {
    const std::string text = "abcdef";
    const auto parts = split(text, 2);
    Pieces rest{std::span(parts)};
    rest.take(1);
    Pieces middle = rest.take(3);
    EXPECT_EQ(text_of(middle.take(2)), "bc");
    EXPECT_EQ(text_of(middle), "d");
    middle.take(1);
    EXPECT_TRUE(middle.empty());
}

TEST(PiecesTest, AVarintMaySpanPieces) {
    Bytes bytes;
    put_varint(bytes, 300'000);
    bytes.push_back(std::byte{7});
    const auto parts = split(as_text(bytes), 1);
    Pieces rest{std::span(parts)};
    EXPECT_EQ(take_varint(rest), 300'000u);
    EXPECT_EQ(rest.size(), 1u);
    EXPECT_EQ(take_varint(rest), 7u);
    EXPECT_EQ(take_varint(rest), std::nullopt) << "there is nothing left";
}

}  // namespace
}  // namespace base
