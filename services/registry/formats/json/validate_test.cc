#include "services/registry/formats/json/testing.h"

namespace registry::json_schema {
namespace {

using testing::HasSubstr;

struct KeywordCase {
    std::string schema;
    std::string valid;
    std::string invalid;
    std::string message;
};

void expect_keywords(const std::vector<KeywordCase>& cases) {
    for (const KeywordCase& one : cases) {
        const SchemaPtr schema = parsed(one.schema);
        EXPECT_EQ(violation(schema, one.valid), "") << one.schema;
        EXPECT_THAT(violation(schema, one.invalid), HasSubstr(one.message)) << one.schema;
    }
}

TEST(JsonValidation, Scalars) {
    expect_keywords({
        {"{}", "null", "1 2", "invalid JSON"},
        {"{'type':'integer'}", "2.0", "2.5", "$: expected integer, found number"},
        {"{'type':['number','null']}", "2", "true", "expected null or number, found boolean"},
        {"{'enum':[1,{'a':1,'b':[]}]}", "{'b':[],'a':1.0}", "true", "not one of"},
        {"{'const':-3}", "-3.0", "3", "expected -3"},
        {"{'minLength':2}", "'ab'", "'\\ud83d\\ude00'", "has 1 characters, and the minimum is 2"},
        {"{'maxLength':1}", "'é'", "'ab'", "the maximum is 1"},
        {"{'pattern':'b+$'}", "'abb'", "'ba'", "does not match the pattern \"b+$\""},
        {"{'pattern':'^(?<n>\\\\u20AC)\\\\u{41}'}", "'€A'", "'A'", "does not match"},
        {"{'pattern':'^\\\\p{L}{1,30}$'}", "'Vltavě'", "'1'", "does not match"},
        {"{'minimum':1}", "1", "0.5", "at least 1"},
        {"{'maximum':9007199254740992}", "9007199254740992", "9007199254740993", "at most"},
        {"{'exclusiveMinimum':1}", "1.5", "1", "greater than 1"},
        {in_draft("draft-04", "'maximum':3,'exclusiveMaximum':true"), "2", "3", "less than 3"},
        {"{'multipleOf':0.01}", "19.99", "19.999", "a multiple of 0.01"},
        {"{'multipleOf':1024}", "1e300", "1e9", "a multiple of 1024"},
    });
}

TEST(JsonValidation, Arrays) {
    expect_keywords({
        {"{'items':{'type':'null'}}", "[null]", "[null,1]", "$[1]: expected null"},
        {"{'items':[{}],'additionalItems':false}", "[1]", "[1,2]", "$[1]: the schema does not"},
        {"{'additionalItems':false,'maxItems':1}", "[1]", "[1,2]", "has 2 items"},
        {in_2020("'items':{'const':2},'prefixItems':[{'const':1}]"), "[1,2]", "[1,1]", "$[1]"},
        {"{'minItems':1}", "[1]", "[]", "the minimum is 1"},
        {"{'uniqueItems':true}", "[1,true,'1']", "[[1],2,[1.0]]", "item 2 repeats"},
        {"{'contains':{'const':1}}", "[0,1]", "[0]", "no item matches"},
        {in_2020("'contains':{'const':1},'minContains':0,'maxContains':1"), "[]", "[1,1]", "has 2"},
        {in_2020("'allOf':[{'prefixItems':[{}]}],'unevaluatedItems':false"), "[1]", "[1,2]", "[1]"},
    });
}

TEST(JsonValidation, Objects) {
    expect_keywords({
        {"{'properties':{'a':{'items':{'properties':{'b c':false}}}}}", "{'a':[{}]}",
         "{'a':[{'b c':1}]}", "$.a[0][\"b c\"]: the schema does not allow it"},
        {"{'required':['a','b']}", "{'b':1,'a':1}", "{'a':1,'c':1}", "property \"b\" is missing"},
        {"{'properties':{'a':{}},'patternProperties':{'^x':{}},'additionalProperties':false}",
         "{'a':1,'xy':1}", "{'b':1}", "$.b"},
        {"{'properties':{'x':{}},'patternProperties':{'x':{'const':1}}}", "{'x':1}", "{'x':2}",
         "$.x"},
        {"{'propertyNames':{'maxLength':1}}", "{'a':1}", "{'ab':1}", "the name \"ab\""},
        {"{'minProperties':1}", "{'a':1}", "{}", "has 0 properties"},
        {"{'dependencies':{'a':['b']}}", "{'b':1}", "{'a':1}", "\"b\" is missing"},
        {in_2020("'dependentSchemas':{'a':{'maxProperties':1}}"), "{'b':1,'c':1}", "{'a':1,'b':1}",
         "the maximum is 1"},
        {in_2020("'anyOf':[{'properties':{'a':{}}},{'properties':{'b':{'const':1}}}],"
                 "'unevaluatedProperties':false"),
         "{'a':1,'b':1}", "{'a':1,'b':2}", "$.b"},
    });
}

TEST(JsonValidation, Combinators) {
    expect_keywords({
        {"{'allOf':[{'minimum':1},{'maximum':2}]}", "2", "3", "at most 2"},
        {"{'anyOf':[{'const':1},{'const':2}]}", "2", "3", "no branch of \"anyOf\""},
        {"{'oneOf':[{'minimum':1},{'minimum':2}]}", "1", "2", "more than one branch"},
        {"{'oneOf':[{'minimum':1},{'minimum':2}]}", "1", "0", "no branch of \"oneOf\""},
        {"{'not':{'const':1}}", "2", "1", "matches \"not\""},
        {"{'if':{'minimum':5},'then':{'const':5},'else':{'const':1}}", "1", "6", "expected 5"},
        {"{'if':{'minimum':5},'then':{'const':5},'else':{'const':1}}", "5", "2", "expected 1"},
        {"{'type':'array','items':{'$ref':'#'}}", "[[[]]]", "[[[1]]]", "$[0][0][0]"},
    });
}

TEST(JsonValidation, TheDraftDecidesWhichKeywordsCount) {
    const std::string beside_ref = "'$ref':'#/x','x':{},'maximum':1";
    EXPECT_EQ(violation(parsed("{" + beside_ref + "}"), "2"), "");
    EXPECT_NE(violation(parsed(in_draft("draft/2019-09", beside_ref)), "2"), "");
    EXPECT_EQ(violation(parsed(in_draft("draft-04", "'const':1")), "2"), "");
    EXPECT_EQ(violation(parsed(in_draft("draft-06", "'if':true,'then':false")), "2"), "");
}

TEST(JsonValidation, APatternThatCannotRunGivesNoVerdict) {
    for (const std::string& pattern : {std::string("^(?!a)"), std::string(5000, 'a')}) {
        const SchemaPtr schema = parsed("{'not':{'type':'string','pattern':'" + pattern + "'}}");
        EXPECT_EQ(violation(schema, "1"), "");
        EXPECT_THAT(violation(schema, "'b'"), HasSubstr("can't be checked"));
        EXPECT_TRUE(absl::IsFailedPrecondition(schema->validate(base::as_bytes(R"("b")"))));
        EXPECT_THAT(schema->warnings(), testing::ElementsAre(HasSubstr("RE2 can't run")));
    }
    EXPECT_THAT(parsed("{'pattern':'^a'}")->warnings(), testing::IsEmpty());
}

TEST(JsonValidation, ADynamicReferenceWithSeveralTargetsGivesNoVerdict) {
    const SchemaPtr schema =
        parsed(in_2020("'$ref':'list','x':{'$dynamicAnchor':'item','type':'null'}"),
               {{"list", "{'items':{'$dynamicRef':'#item'},'x':{'$dynamicAnchor':'item'}}"}});
    EXPECT_EQ(violation(schema, "[]"), "");
    EXPECT_THAT(violation(schema, "[1]"), HasSubstr("several possible targets"));
}

TEST(JsonValidation, PatternsShareALimitOnMemory) {
    const SchemaPtr schema =
        parsed("{'properties':{" + repeated(600, "'p{0}':{{'pattern':'{0}'}}") + "}}");
    EXPECT_EQ(violation(schema, "{'p500':'500'}"), "");
    EXPECT_THAT(violation(schema, "{'p599':'599'}"), HasSubstr("too many patterns"));
}

TEST(JsonValidation, PatternsShareALimitOnTheirText) {
    const std::string branch = "{{'pattern':'{0}" + std::string(4000, 'a') + "'}}";
    EXPECT_THAT(parsed("{'anyOf':[" + repeated(17, branch) + "]}")->warnings(),
                testing::ElementsAre(HasSubstr("too many patterns")));
}

TEST(JsonValidation, EverydayPatternsAcceptLongValuesInAnyScript) {
    const auto check = [](const std::string& pattern, size_t count, std::string_view part) {
        std::string value;
        while (count-- > 0) value += part;
        return violation(parsed("{'pattern':'" + pattern + "'}"), "'" + value + "'");
    };
    EXPECT_EQ(check(R"(^[\\p{L} ]{1,100}$)", 10, "Long Name "), "");
    EXPECT_EQ(check(R"(^[\\p{L} ]{1,255}$)", 255, "茶"), "");
    EXPECT_THAT(check(R"(^[\\p{L} ]{1,255}$)", 256, "茶"), HasSubstr("does not match"));
    EXPECT_EQ(check("^[^<>]{1,1000}$", 1000, "λ"), "");
    EXPECT_EQ(check(R"(^[\\p{L}\\p{N}\\s]*$)", 50'000, "čaj 1"), "");
    EXPECT_THAT(check("a.{1000}b", 200'000, "a"), HasSubstr("too large for a string of 200000"));
}

TEST(JsonValidation, ClassesHaveTheMeaningOfEcma262) {
    const auto matches = [](const std::string& pattern, const std::string& value) {
        return violation(parsed("{'pattern':'^" + pattern + "$'}"), "'" + value + "'").empty();
    };
    for (const char* space : {R"(\\s)", R"([\\s-])", R"([^\\S])", R"(\\p{Space_Separator})"}) {
        EXPECT_TRUE(matches(space, "\u00A0")) << space;
        EXPECT_FALSE(matches(space, "ä")) << space;
    }
    for (const char* letter : {R"(\\S)", R"(\\p{Letter})", R"([\\p{gc=Ll}])", R"(\\P{Number})",
                               R"(\\p{Script=Greek})"}) {
        EXPECT_TRUE(matches(letter, "λ")) << letter;
        EXPECT_EQ(matches(letter, "\u3000"), letter[2] == 'P') << letter;
    }
}

TEST(JsonValidation, ALongListOfCodesIsAccepted) {
    const SchemaPtr codes =
        parsed("{'items':{'oneOf':[" + repeated(249, "{{'const':{0}}}") + "]}}");
    EXPECT_EQ(violation(codes, "[" + repeated(249, "{0}") + "]"), "");
}

TEST(JsonValidation, EmptyClassesAreThoseOfEcmaScript) {
    const auto accepts = [](const std::string& pattern, const std::string& value) {
        return violation(parsed("{'pattern':'" + pattern + "'}"), "'" + value + "'").empty();
    };
    EXPECT_TRUE(accepts("^[^]{2}[a-z]$", "\\nλa"));
    EXPECT_FALSE(accepts("^[^]$", ""));
    EXPECT_TRUE(accepts("a[]|b", "b"));
    EXPECT_FALSE(accepts("a[]|b", "a]"));
    EXPECT_TRUE(accepts("^[a[^]$", "^"));
    // As in Java, where a schema's author can't have meant an empty class.
    EXPECT_TRUE(accepts("^[]a]$", "]"));
    EXPECT_TRUE(accepts("^[^][]+$", "ab"));
    EXPECT_FALSE(accepts("^[^]]+$", "a]"));
}

TEST(JsonValidation, AStoredSchemaWithCostlyPatternsLoadsWithoutCompilingThem) {
    const std::string pattern = repeated(400, "a{{0,1000}}");
    const SchemaPtr schema = parsed("{'pattern':'" + pattern + "'}", {}, Strictness::Stored);
    EXPECT_THAT(schema->warnings(), testing::ElementsAre(HasSubstr("it is too large")));
    EXPECT_EQ(schema->pattern_bytes(), 0U);
}

TEST(JsonValidation, ATimeLimitEndsARecordWithoutAVerdict) {
    const std::string numbers = "[" + repeated(2000, "{0}") + "]";
    const std::string text = '"' + std::string(2000, 'a') + '"';
    const SchemaPtr schema = parsed("{'not':{'items':{},'pattern':'a.{500}b'}}");
    for (const std::string& record : {numbers, text}) {
        base::TimeLimit time([now = 0.0]() mutable { return now += 2; }, 1);
        EXPECT_EQ(base::message(schema->validate_within(base::as_bytes(record), time)),
                  "it takes more than 1.0 s of CPU time");
    }
}

TEST(JsonValidation, WorkIsBounded) {
    EXPECT_THAT(violation(parsed("{'not':{'$ref':'#'}}"), "1"), HasSubstr("refer to itself"));
    const std::string doubling = "{{'allOf':[{{'$ref':'#/x/{1}'}},{{'$ref':'#/x/{1}'}}]}}";
    EXPECT_THAT(violation(parsed("{'$ref':'#/x/0','x':[" + repeated(60, doubling) + ",{}]}"), "1"),
                HasSubstr("steps"));
    const SchemaPtr nested = parsed("{'items':{'$ref':'#'}}");
    const auto arrays = [](size_t n) { return std::string(n, '[') + std::string(n, ']'); };
    EXPECT_EQ(violation(nested, arrays(kMaxRecordDepth)), "");
    EXPECT_THAT(violation(nested, arrays(kMaxRecordDepth + 1)), HasSubstr("nesting"));
    EXPECT_EQ(violation(nested, "[" + repeated(20'000, "{0}") + "]"), "");
}

TEST(JsonRecords, ConversionsKeepNumbersAndOnlyEncodingValidates) {
    const SchemaPtr schema = parsed("{'type':'array'}");
    const std::string text = "[ 0.10000000000000000001,\n \"a \\\" \\\\\", 1e2 ]";
    const std::string expected = R"([0.10000000000000000001,"a \" \\",1e2])";
    EXPECT_EQ(schema->to_json(base::as_bytes(text)).value_or(""), expected);
    EXPECT_EQ(base::as_text(schema->from_json(text, "").value_or(base::Bytes())), expected);
    EXPECT_EQ(schema->to_json(base::as_bytes("{ }")).value_or(""), "{}");
    EXPECT_FALSE(schema->from_json("{}", "").ok());
    EXPECT_FALSE(schema->from_json("[1 2]", "").ok());
    EXPECT_FALSE(schema->to_json(base::as_bytes("\"\xFF\"")).ok());
}

}  // namespace
}  // namespace registry::json_schema
