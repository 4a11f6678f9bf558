#include "storage/tiering/key_ring.h"

#include <gmock/gmock.h>

#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "storage/tiering/testing.h"

namespace tiering {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

base::Bytes sealed_by(const KeyRing& ring, const std::string& key) {
    const base::View text = base::as_bytes("a secret text");
    base::Bytes object(text.begin(), text.end());
    ring.seal(object, {key});
    return object;
}

/// The text, or the error.
std::string opened_by(const KeyRing& ring, base::Bytes object, const SealedPlace& place) {
    const auto status = ring.open(object, place);
    return status.ok() ? std::string(base::as_text(object)) : base::message(status);
}

TEST(KeyRing, AnyKeyOfTheRingDecrypts) {
    const auto object = sealed_by(testing::ring_of("a"), "x.aes");
    EXPECT_THAT(std::string(base::as_text(object)), Not(HasSubstr("secret")));
    EXPECT_EQ(opened_by(testing::ring_of("ba"), object, {"x.aes"}), "a secret text");
    EXPECT_EQ(opened_by(testing::ring_of("a"), sealed_by({}, "x"), {"x"}), "a secret text");
    for (const KeyRing& other : {testing::ring_of("b"), KeyRing()})
        EXPECT_THAT(opened_by(other, object, {"x.aes"}), HasSubstr("not in bucket.key.file"));
}

TEST(KeyRing, EveryChangedByteAndAnyOtherPlaceIsDamage) {
    const KeyRing ring = testing::ring_of("a");
    const auto object = sealed_by(ring, "x.aes");
    for (size_t i = 0; i < object.size(); ++i) {
        auto changed = object;
        changed[i] ^= std::byte{2};
        EXPECT_TRUE(absl::IsDataLoss(ring.open(changed, {"x.aes"}))) << i;
    }
    EXPECT_THAT(opened_by(ring, object, {"y.aes"}), HasSubstr("checksum"));
    EXPECT_THAT(opened_by(ring, object, {"x.aes", 1}), HasSubstr("checksum"));
    EXPECT_THAT(opened_by(ring, {}, {"x.aes"}), HasSubstr("truncated"));
}

TEST(KeyRing, ACorrectedChecksumDoesNotHideAChange) {
    const KeyRing ring = testing::ring_of("a");
    const auto with_change = [&](size_t at) {
        auto object = sealed_by(ring, "x.aes");
        object[at < object.size() ? at : object.size() - 1] ^= std::byte{2};
        const size_t end = object.size() - 5;
        const auto crc = base::crc32c_extend(base::crc32c(base::as_bytes("x.aes@0")),
                                             base::View(object).first(end));
        base::store_be(&object[end], base::crc32c_extend(crc, base::View(object).last(1)));
        return opened_by(ring, object, {"x.aes"});
    };
    EXPECT_THAT(with_change(0), HasSubstr("changed after its encryption"));
    EXPECT_THAT(with_change(SIZE_MAX), HasSubstr("newer version"));
}

TEST(KeyRing, ItsFileMayHaveCommentsButNothingElse) {
    const std::string key = absl::Base64Escape(std::string(32, 'a'));
    EXPECT_TRUE(KeyRing::parse("# new\r\n " + key + " \r\n\r\n" + key).ok());
    EXPECT_THAT(base::message(KeyRing::parse(key + "\nhunter2").status()),
                ::testing::AllOf(HasSubstr("line 2"), Not(HasSubstr("hunter2"))));
    EXPECT_THAT(base::message(KeyRing::parse("# none").status()), HasSubstr("no key"));
}

}  // namespace
}  // namespace tiering
