// Objects of format 1 as they were first written. Every later version must read them.
#include <gmock/gmock.h>

#include "storage/tiering/testing.h"

namespace tiering {
namespace {

/// Offsets 0 to 11 of testing::batch_at(). The last object, the page and the manifest are
/// encrypted.
constexpr std::pair<const char*, const char*> kStoredObjects[] = {
    {"topics/AAAAAAAAAAEAAAAAAAAAAg/0/0000000001-00000000000000000000-0000000000000001.records",
     "AAAAAAAAAAAAAABBAAAAAAISFz60AAAAAAABAAAAAAAAAAAAAAAAAAAACv//////////////////AAAAAg4AAAAA"
     "AnYADgAUAgACdgAAAAAAkhvYVAE="},
    {"topics/AAAAAAAAAAEAAAAAAAAAAg/0/0000000002-00000000000000000002-0000000000000003.records",
     "AAAAAAAAAAIAAABBAAAAAALPNdIlAAAAAAABAAAAAAAAABQAAAAAAAAAHv//////////////////AAAAAg4AAAAA"
     "AnYADgAUAgACdgAAAAAAAAAABQAAAAAAAAADAAAAAAAAAAkAAAABcqh+iQE="},
    {"topics/AAAAAAAAAAEAAAAAAAAAAg/0/0000000003-00000000000000000004-0000000000000005.records",
     "AAAAAAAAAAQAAABBAAAAAAK6Dx61AAAAAAABAAAAAAAAACgAAAAAAAAAMv//////////////////AAAAAg4AAAAA"
     "AnYADgAUAgACdgAAAAAAAAAABQAAAAAAAAADAAAAAAAAAAkAAAABc659ngE="},
    {"topics/AAAAAAAAAAEAAAAAAAAAAg/0/"
     "0000000004-00000000000000000000-0000000000000009.manifest.aes",
     "z5R1fB+IrWPFI9JL9UypRQjxMPf11CWi12J+FW24Notw2R01lqyYQTqN78IoiwukSCg3ynCvSoUxlQULykEFq5lR"
     "3+jcpfjHcb1EHqetDXNdsqXLAUJSgXZTQwAqQeN8eJ8VXRsKVQFbI3JqGwYiNEeiNXJV34RPj8rrxdivPQE49Jdy"
     "13abaRvclEs8hcoFEaINfW5Bs/Fmp8WZkeZi+vpFS6pQ+dqHPm7YzW2hN1UtxeneMIf9oy4w1k1JWDMObYk6qVab"
     "BVy1gcO1+D25drJTb3edGcGFhquiggp88UJG+ZOSTB9YLoCpOWbbHEOWsJloL7vUV/3G7jH0fChk9C6EaiMB"},
    {"topics/AAAAAAAAAAEAAAAAAAAAAg/0/0000000004-00000000000000000004-0000000000000008.page.aes",
     "T6jYWuFeWqi2VA26CKJIFCA2AForZFtLlPl3KuNKPB92UlqoXoPBOCR2IlUKH6YOGvrDy6+JblMV+L7c4U9DrfHq"
     "JkzPud/SV4DFYXicGBgHB0WUmUFa8/T5/4ply+8AU86jF+Yo763lID6qV3WJeXvASnA8BY9AlrQqALxbWxoHqNYZ"
     "X+Gh9xTx+EQozarJ+5oC8Aj3SFdClCGXw78m6N5XYrFRMpRnbwp88UJG+ZOSQ9YcV7fnaD8RJKzEZ2c71juaGAbZ"
     "2MhhImtWx108b4AB"},
    {"topics/AAAAAAAAAAEAAAAAAAAAAg/0/0000000004-00000000000000000006-0000000000000007.records.aes",
     "nlU5j4TmG8vh+IC2k7G7dY2h6GXTlpslNu7/w3NOmNColFy5v+/H5CuICnxZjwuoSg3fdQXFH3j+5L3IZTIiY3/a"
     "A43MLgeUY23lZLJ5uJAY5N+DH6KA0rOGCVI9KVXrj1H86ZTNFcf8ogcnGEgsFymwgI6YHk0mEiOehSEVHyogH/9q"
     "bP1n1jBWfN5qYx2bSz/XwKKdZGvVJ/1CKrdzR9Ul4UbAGkMZb39WeL2xf4g5RSZTtcsKfPFCRvmTku7xiPcKT+h+"
     "q96ffH9Na8cdPel1063eGTntiCWNSYdEAfablFbWSy/BgRGPZog9//1sjz3whN0KPDI8PFead1IXPqsUb56i4TgF"
     "iqsGDUpAPNmnbBNK2/X3Y0pNrBkuL1rUSFla0a2bjoc8zvgRYOQolAp88UJG+ZOSmgmFiVun4etMcLJ4RoeWd5JD"
     "IJpyHgSFDKYmCsS6pJIB"},
};

TEST(StoredFormat, ObjectsOfFormat1AreRead) {
    testing::TieredPartition partition;
    for (const auto& [key, base64] : kStoredObjects) {
        std::string text;
        ASSERT_TRUE(absl::Base64Unescape(base64, &text));
        const base::View bytes = base::as_bytes(text);
        partition.store.objects[key] = {bytes.begin(), bytes.end()};
    }
    partition.broker.keys = testing::ring_of("a");
    partition.log.end = 12;
    partition.tier = {.version = 4,
                      .end = 12,
                      .manifest = "0000000004-00000000000000000000-0000000000000009.manifest.aes"};
    for (base::Offset offset = 0; offset < 12; offset += testing::kBatchRecords)
        EXPECT_EQ(testing::bytes_of(*partition.read(offset)), testing::batch_at(offset)) << offset;
    EXPECT_THAT(*(*partition.reader.block_at(partition.view(), 4))->aborted(4, 6).run(),
                ::testing::ElementsAre(storage::AbortedTransaction{{5}, 3, 9}));
}

TEST(StoredFormat, AManifestThatRefersToABackupIsRead) {
    const std::string stored =
        absl::HexStringToBytes("0a1b0a0163180420093a0408042009420a080312060805100718014809");
    const Entry expected{.name = "c",
                         .end = 4,
                         .bytes = 9,
                         .max_timestamp = 0,
                         .blocks = {{4, 0, 0, 9, Source{0, 3, {{5, 7, true}}}}},
                         .source_bytes = 9};
    EXPECT_EQ(parse_manifest(base::as_bytes(stored)).value(), Manifest{expected});
}

}  // namespace
}  // namespace tiering
