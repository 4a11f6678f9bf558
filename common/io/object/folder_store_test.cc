#include "common/io/object/folder_store.h"

#include <gmock/gmock.h>

#include "common/io/object/testing.h"

namespace io::object {
namespace {

class FolderStoreTest : public ObjectStoreTest {
  protected:
    FolderStoreTest() { store = folder_store(root / "", *threads); }
};

TEST_F(FolderStoreTest, ObjectsAreWrittenReadListedAndRemoved) {
    for (const char* key : {"a/b/1", "a/2", "c"}) ASSERT_TRUE(put(key, "hello").ok());
    EXPECT_EQ(*get("a/b/1", Range{1, 3}), "ell");
    EXPECT_TRUE(absl::IsDataLoss(get("c", Range{3, 3}).status()));
    EXPECT_THAT(*list("a/"), testing::UnorderedElementsAre("a/b/1", "a/2"));
    for (const char* key : {"a/b/1", "a/2", "c", "c"}) EXPECT_TRUE(remove(key).ok());
    EXPECT_TRUE(absl::IsNotFound(get("c").status()));
    EXPECT_THAT(*list("a/"), testing::IsEmpty());
    EXPECT_TRUE(std::filesystem::is_empty(root));
}

TEST_F(FolderStoreTest, OnlyTheFirstConditionalWriteSucceeds) {
    EXPECT_TRUE(put("key", "first", Store::Put::if_absent).ok());
    EXPECT_TRUE(absl::IsAlreadyExists(put("key", "second", Store::Put::if_absent)));
    EXPECT_EQ(*get("key"), "first");
}

TEST_F(FolderStoreTest, AMissingRootIsAnOutageAndNotAnEmptyStore) {
    std::filesystem::remove(root);
    EXPECT_TRUE(absl::IsUnavailable(get("key").status()));
    EXPECT_TRUE(absl::IsUnavailable(list("a/").status()));
    EXPECT_TRUE(absl::IsUnavailable(put("a/key", "text")));
    EXPECT_FALSE(std::filesystem::exists(root));
}

TEST_F(FolderStoreTest, KeysAreListedByPrefixAndFromAKeyOn) {
    for (const char* key : {"a/1-x", "a/1-y", "a/2-x", "b/1-x"})
        ASSERT_EQ(put(key, ""), base::ok());
    EXPECT_THAT(*list("a/1-"), testing::ElementsAre("a/1-x", "a/1-y"));
    const auto page = wait_for<base::Result<Store::Keys>>(
        [&](auto done) { store->list_page("a/", "a/1-x", std::move(done)); });
    EXPECT_THAT(*page, testing::ElementsAre("a/1-y", "a/2-x"));
}

}  // namespace
}  // namespace io::object
