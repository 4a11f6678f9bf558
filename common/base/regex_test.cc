#include "common/base/regex.h"

#include <gmock/gmock.h>
#include <re2/re2.h>

#include <random>
#include <string>

#include "common/base/regex_syntax.h"

namespace base {
namespace {

std::string times(size_t count, std::string_view text) {
    std::string out;
    while (count-- > 0) out += text;
    return out;
}

TEST(Regex, Options) {
    const auto finds = [](std::string_view pattern, RegexOptions options, std::string_view text) {
        return Regex::compile(pattern, options).value().found_in(text);
    };
    EXPECT_TRUE(finds("b.", {}, "abc"));
    EXPECT_FALSE(Regex::compile("b.")->matches_whole("abc"));
    EXPECT_FALSE(finds("b.", {.literal = true}, "abc"));
    EXPECT_TRUE(finds("Ü (", {.ignore_case = true, .literal = true}, "\xFFü (x)"));
    EXPECT_FALSE(finds("a.", {}, "a\n"));
    EXPECT_TRUE(finds("a.", {.dot_matches_newline = true}, "a\n"));
    const Regex pair = Regex::compile(R"((\pL+)=(.*))", {.captures = true}).value();
    EXPECT_THAT(pair.groups("č=1").value(), testing::ElementsAre("č=1", "č", "1"));
    EXPECT_FALSE(pair.groups("=1"));
}

TEST(Regex, ErrorsDistinguishMalformedFromUnsupported) {
    for (const char* malformed : {"(a", "a)", "[a", "a\\", "[\\pL", "[", "\\pL{9}("})
        EXPECT_TRUE(absl::IsInvalidArgument(Regex::compile(malformed).status())) << malformed;
    for (const char* other : {"(?=a)", "(a)\\1", "a{1001}", "a{99999999}", "\\p{X}", "\xFF"})
        EXPECT_TRUE(absl::IsUnimplemented(Regex::compile(other).status())) << other;
    EXPECT_EQ(message(Regex::compile("\\pL{9})").status()), "unexpected ): \\pL{9})");
}

/// Each ends with a syntax error, which RE2 would report if it parsed the pattern.
TEST(Regex, CostlyPatternsAreRefusedBeforeParsing) {
    for (const std::string& pattern : {
             "(?i)" + times(2700, "\\PL"),
             "(?i)" + times(100, "[\\x{80}-\\x{FFFF}]"),
             "\\Q\\E" + times(2700, "\\PL"),
             times(450, "a{0,1000}"),
             times(3, "a{0,1000}"),
             "(" + times(100, "a") + "){1000}",
             "(" + times(100, "a") + ")\\Q\\E(?s){1000}",
             "[+-[:alpha:](" + times(100, "a") + "){1000}]",
             "[" + times(4000, "[:") + "a]",
             times(3000, "(a") + times(3000, ")"),
             times(24 << 10, "a"),
         })
        EXPECT_TRUE(absl::IsResourceExhausted(Regex::compile_name_pattern(pattern + ")").status()))
            << pattern.substr(0, 40);
}

TEST(Regex, ANamePatternHasALimitOnItsWorkForEachByte) {
    EXPECT_TRUE(Regex::compile_name_pattern("(" + times(23, "a") + "){1000}").ok());
    EXPECT_TRUE(absl::IsResourceExhausted(
        Regex::compile_name_pattern("(" + times(25, "a") + "){1000}").status()));
}

TEST(Regex, EverydayNamePatternsAreAccepted) {
    std::string list = "orders";
    for (int i = 0; list.size() < 8100; ++i) list += "|team-" + std::to_string(i) + "\\.events";
    std::string prefixes = "(^orders$)";
    std::mt19937_64 random(1);
    for (int i = 0; i < 400; ++i)
        prefixes += "|(^" + std::to_string(random()) + std::to_string(random() >> 20) + "\\..*)";
    for (const std::string& pattern :
         {list, prefixes, std::string("(?<kind>ord)[(?<]*ers"), std::string("(?i)ORD\\w+"),
          std::string("[\\pL\\pN._-]{1,249}"), std::string(".{0,249}"), std::string("(?i)\\pL+")})
        EXPECT_TRUE(Regex::compile_name_pattern(pattern).value().matches_whole("orders"));
}

TEST(Regex, PatternsShareABudget) {
    RegexBudget budget{.memory_bytes = 100 << 10};
    size_t bytes = 0;
    for (int i = 0; i < 3; ++i) bytes += Regex::compile("a", {}, budget)->max_memory_bytes();
    EXPECT_EQ(budget.memory_bytes, static_cast<double>((100 << 10) - bytes));
    EXPECT_TRUE(absl::IsResourceExhausted(Regex::compile("a", {}, budget).status()));

    budget = {.compile_us = 1500};
    EXPECT_TRUE(absl::IsInvalidArgument(Regex::compile("\\pL)", {}, budget).status()));
    EXPECT_TRUE(absl::IsResourceExhausted(Regex::compile("\\pL)", {}, budget).status()))
        << "a failure has its cost";
}

TEST(Regex, ARepeatedUnicodeClassIsCompiledOnce) {
    const Regex name = Regex::compile(R"(^\p{Lu}[\p{L} ]{0,999}$)").value();
    EXPECT_LT(name.max_memory_bytes(), 2U << 20);
    EXPECT_LT(name.max_work("a"), 20'000U);
    EXPECT_TRUE(name.found_in("Ž" + times(333, "λ 中")));
    EXPECT_FALSE(name.found_in("Ž" + times(333, "λ 中") + "a"));
    for (const char* other : {"ž", "Ž€", "Ž1", "Ž\xFF", ""}) EXPECT_FALSE(name.found_in(other));
}

class RandomPatterns {
  public:
    std::string pattern(int depth = 2) {
        std::string out;
        for (size_t parts = 1 + below(3); parts > 0; --parts) {
            if (depth > 0 && below(4) == 0)
                out += pick({"(", "(?:", "(?s:"}) + pattern(depth - 1) + pick({"|", ""}) +
                       pattern(depth - 1) + ")";
            else
                out += pick({"a",
                             "λ",
                             "€",
                             ".",
                             "\\.",
                             "\\W",
                             "\\d",
                             "\\b",
                             "^",
                             "$",
                             "{",
                             "\\351",
                             "\\xE9",
                             "\\x{1F600}",
                             "\\p{Greek}",
                             "\\P{Greek}",
                             "[^a]",
                             "[]é-]",
                             "[^λ\\s]",
                             "[α-ωa-k]",
                             "[[:^alpha:]λ]",
                             "[\\p{Sc}\\]1]"});
            out += pick({"", "", "", "*", "+?", "?", "{2}", "{0,3}", "{1,}"});
        }
        return out;
    }
    std::string subject() {
        std::string out;
        for (size_t size = below(5); size > 0; --size)
            out += pick({"a", "k", "1", " ", "\n", "]", "{", ".", "é", "λ", "Ω", "€", "😀"});
        return out;
    }

  private:
    size_t below(size_t end) { return random_() % end; }
    std::string pick(std::initializer_list<const char*> all) {
        return all.begin()[below(all.size())];
    }

    std::mt19937 random_{1};
};

TEST(Regex, AgreesWithRe2OnRandomPatterns) {
    RandomPatterns random;
    size_t matches = 0;
    for (int i = 0; i < 300; ++i) {
        // The prefix makes it large enough to be matched by symbols. It also keeps RE2 from
        // starting within a character.
        const std::string pattern = "^\\p{Ogham}{0,2}(?:" + random.pattern() + ")";
        const RE2 expected(pattern);
        const Regex actual = Regex::compile(pattern).value();
        for (int j = 0; j < 30; ++j) {
            const std::string subject = random.subject();
            ASSERT_EQ(actual.found_in(subject), RE2::PartialMatch(subject, expected))
                << pattern << " in " << subject;
            ASSERT_EQ(actual.matches_whole(subject), RE2::FullMatch(subject, expected))
                << pattern << " on " << subject;
            matches += actual.matches_whole(subject);
        }
    }
    EXPECT_GT(matches, 300U);
}

TEST(RegexSyntax, TheEstimateBoundsTheProgram) {
    RandomPatterns random;
    std::vector<std::string> patterns = {"\\pL", "\\PL", "\\p{Ll}", "[^\\pL\\pN]", "(?i)\\P{Lu}"};
    for (int i = 0; i < 300; ++i) patterns.push_back((i % 2 ? "(?i)" : "") + random.pattern());
    constexpr int fixed_instructions = 8;
    for (const std::string& pattern : patterns)
        EXPECT_LE(RE2(pattern).ProgramSize(),
                  estimate(regex_syntax::tokenize(pattern, {})).instructions + fixed_instructions)
            << pattern;
}

}  // namespace
}  // namespace base
