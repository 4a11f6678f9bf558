#include "services/link/notes.h"

#include <gtest/gtest.h>

#include "common/base/utf8.h"

namespace links {
namespace {

TEST(Notes, GroupSubjectsByReason) {
    Notes notes, more;
    notes.add("written", "a-0");
    notes.add("unreachable\nCheck the address.");
    more.add("written", "a-0");
    more.add("written", "a-1");
    notes.add(more);
    EXPECT_EQ(notes.text(), "written: a-0, a-1; unreachable Check the address.");
}

TEST(Notes, AreBoundedAndValidUtf8) {
    Notes notes, merged;
    for (int i = 0; i < 25; ++i) notes.add("written", std::to_string(i));
    merged.add(notes);
    EXPECT_EQ(merged.text(), "written: 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 15 more");
    for (int i = 0; i < 1000; ++i) notes.add(std::to_string(i), std::string(100'000, '\xff'));
    EXPECT_LT(notes.text().size(), 2000U);
    EXPECT_TRUE(base::valid_utf8(notes.text()));
    EXPECT_TRUE(notes.text().ends_with("and other problems"));
}

}  // namespace
}  // namespace links
