#include "common/base/protobuf.h"

#include <gtest/gtest.h>

namespace base {
namespace {

Bytes bytes(std::initializer_list<int> values) {
    Bytes out;
    for (const int v : values) out.push_back(static_cast<std::byte>(v));
    return out;
}

TEST(FieldReader, ReturnsFieldsInOrder) {
    Bytes message;
    put_field(message, 3, 300);
    put_field(message, 6, as_bytes("abc"));
    FieldReader fields(message);
    ASSERT_TRUE(fields.next());
    EXPECT_EQ(fields.tag(), varint_tag(3));
    EXPECT_EQ(fields.value(), 300);
    ASSERT_TRUE(fields.next());
    EXPECT_EQ(fields.tag(), bytes_tag(6));
    EXPECT_EQ(fields.text(), "abc");
    EXPECT_FALSE(fields.next());
    EXPECT_TRUE(fields.ok());
}

TEST(FieldReader, SkipsFixedFieldsAndGroups) {
    // 1: fixed64, 2: a group with a varint in it, 3: fixed32, 4: varint 1.
    const auto message =
        bytes({0x09, 1, 2, 3, 4, 5, 6, 7, 8, 0x13, 0x08, 5, 0x14, 0x1d, 1, 2, 3, 4, 0x20, 1});
    FieldReader fields(message);
    uint64_t last = 0;
    while (fields.next())
        if (fields.tag() == varint_tag(4)) last = fields.value();
    EXPECT_TRUE(fields.ok());
    EXPECT_EQ(last, 1);
}

TEST(FieldReader, RejectsMalformedMessages) {
    for (const auto& message : {
             bytes({0x32, 5, 'a'}),                        // longer than the message
             bytes({0x32, 0xff, 0xff, 0xff, 0xff, 0x0f}),  // 4 GiB
             bytes({0x18}),                                // no value
             bytes({0x18, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1}),
             bytes({0x00}),              // field 0
             bytes({0x13, 0x13, 0x13}),  // groups without an end
             bytes({0x02, 0}),           // field 0 with bytes
             bytes({0x13, 0x1c}),        // the end of another group
             bytes({0x0e}),              // an unknown wire type
             bytes({0x14}),              // an end without a group
             bytes({0xff, 0xff}),        // half a tag
         }) {
        FieldReader fields(message);
        while (fields.next()) {
        }
        EXPECT_FALSE(fields.ok()) << "first byte " << static_cast<int>(message[0]);
    }
}

TEST(FieldReader, DropsExcessBitsAsLibprotobufDoes) {
    const auto message = bytes({0x88, 0x80, 0x80, 0x80, 0x70,  // field 1, varint
                                0x85, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x7e});
    FieldReader fields(message);
    ASSERT_TRUE(fields.next());
    EXPECT_EQ(fields.tag(), varint_tag(1));
    EXPECT_EQ(fields.value(), 5);
}

TEST(FieldReader, LimitsTheDepthOfGroups) {
    for (const size_t depth : {100, 101}) {
        Bytes message(depth, std::byte{0x0b});
        message.resize(2 * depth, std::byte{0x0c});
        EXPECT_EQ(FieldReader(message).next(), depth == 100);
    }
}

TEST(FieldReader, ReadsAMessageThatIsSplitAnywhere) {
    Bytes message;
    put_field(message, 1000, -2);
    put_field(message, 2, "text");
    for (size_t at = 0; at <= message.size(); ++at) {
        const View pieces[] = {View(message).first(at), {}, View(message).subspan(at)};
        FieldReader fields{Pieces(std::span(pieces))};
        ASSERT_TRUE(fields.next()) << at;
        EXPECT_EQ(fields.number(), 1000) << at;
        EXPECT_EQ(fields.int32(), -2) << at;
        EXPECT_EQ(fields.remaining(), 6) << at;
        ASSERT_TRUE(fields.next()) << at;
        EXPECT_EQ(fields.text(), "text") << at;
        EXPECT_FALSE(fields.next()) << at;
        EXPECT_TRUE(fields.ok()) << at;
    }
}

TEST(FieldReader, ContiguousContentStaysInPlaceEvenIfEmpty) {
    const auto message = bytes({0x0a, 1, 'a', 0x0a, 0});
    FieldReader fields(message);
    ASSERT_TRUE(fields.next());
    EXPECT_EQ(fields.bytes().data(), message.data() + 2);
    ASSERT_TRUE(fields.next());
    EXPECT_EQ(fields.bytes().data(), message.data() + 5);
}

}  // namespace
}  // namespace base
