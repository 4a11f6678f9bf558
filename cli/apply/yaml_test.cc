#include "cli/apply/yaml.h"

#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "cli/apply/testing.h"

namespace cli::apply {
namespace {

std::string yaml_error(const std::string& text) {
    return base::message(yaml::parse(text, "f").status());
}

TEST(YamlTest, ErrorsHaveTheirLine) {
    for (const auto& [text, error] : Settings{{"a: 1\r\nb: 2\r\na: 3", "f:3: duplicate key 'a'"},
                                              {"a:\n\t- b", "f:2: invalid YAML"},
                                              {"a: 1\nb: *", "f:2: invalid YAML"},
                                              {"a: 1\nb: \x01", "f:2: invalid YAML"},
                                              {"# caf\xe9\nb: caf\xe9", "f:2: not UTF-8"},
                                              {"a:\u00a0b\nc: d", "no-break spaces"},
                                              {"a: &a [*a]", "f:1: this alias"},
                                              {"a: &a 1\n---\nb: *a", "f:3: this alias"},
                                              {"a: {{ .Values.a }}", "f:1: a key must be text"},
                                              {"a: !include b", "f:1: tags"},
                                              {"<<: 1", "f:1: '<<' needs a map"}})
        EXPECT_THAT(yaml_error(text), HasSubstr(error));
}

TEST(YamlTest, NestingAndAliasesAreBounded) {
    EXPECT_THAT(yaml_error(std::string(100'000, '[')), HasSubstr("nested over"));
    std::string text = "- &a0 x\n";
    for (int i = 0; i < 70; ++i) text += fmt::format("- &a{} [*a{}, *a{}]\n", i + 1, i, i);
    EXPECT_THAT(yaml_error(text), HasSubstr("aliases expanded"));
}

TEST(YamlTest, PrintedStringsAreReadBackUnchanged) {
    for (const char* text :
         {"null", "~", "*", "a: b", "a #b", "it's", " a\n b \n\n", "a\r\n\tb", "ü😀", ""}) {
        const auto documents = yaml::parse(*yaml::print(Json{{"key", text}}), "f");
        ASSERT_TRUE(documents.ok()) << documents.status();
        const yaml::Node& value = *documents->at(0)->entries.at(0).second;
        EXPECT_EQ(value.type, yaml::Node::Type::scalar);
        EXPECT_EQ(value.text, text);
    }
    EXPECT_EQ(*yaml::print(Json::array({"No", "1e3", "a", 1})), "['No', '1e3', a, 1]\n");
    EXPECT_FALSE(yaml::print("\xff").ok());
}

}  // namespace
}  // namespace cli::apply
