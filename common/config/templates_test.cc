#include "common/config/templates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace config {
namespace {

std::string filled(std::string_view text, std::string_view host = "moldau-2.example") {
    const auto out = fill_in(text, host);
    return out.ok() ? *out : "! " + base::message(out.status());
}

TEST(Templates, AreFilledInWithTheHostsName) {
    EXPECT_EQ(filled(""), "");
    EXPECT_EQ(filled("plain }"), "plain }");
    EXPECT_EQ(filled("{ordinal}"), "2");
    EXPECT_EQ(filled("{host},{pod}"), "moldau-2.example,moldau-2");
    EXPECT_EQ(filled("EXTERNAL://b-{ordinal}.example.com:{31090+ordinal}"),
              "EXTERNAL://b-2.example.com:31092");
    EXPECT_EQ(filled("{ordinal+1+ordinal}"), "5");
    EXPECT_EQ(filled("{ordinal}", "node017"), "17");
    EXPECT_EQ(filled("{ordinal}", "7"), "7");
}

TEST(Templates, SayWhatCantBeFilledInAndWhy) {
    using testing::HasSubstr;
    EXPECT_THAT(filled("{ordinal}", "kafka.example"),
                HasSubstr("! the name of this host, kafka, does not end in a number"));
    EXPECT_THAT(filled("{ordinal}", ""), HasSubstr("does not end in a number"));
    EXPECT_THAT(filled("{ordinal}", "a99999999999"), HasSubstr("is the id of a container"));
    EXPECT_THAT(filled("{ordinal}", "host-99999999999"), HasSubstr("does not end in a number"));
    EXPECT_EQ(filled("{pod}", "4f2a9b1c4d5e"), "4f2a9b1c4d5e") << "nothing is lost by that";
    for (const char* wrong : {"{}", "{index}", "{ordinal+}", "{ordinal-1}", "{ ordinal }", "{1.5}"})
        EXPECT_THAT(filled(wrong), HasSubstr("is none of {host}, {pod}, {ordinal}")) << wrong;
    EXPECT_EQ(filled("a{pod"), "! a { lacks its }");
}

}  // namespace
}  // namespace config
