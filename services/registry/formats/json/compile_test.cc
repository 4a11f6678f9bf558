#include "services/registry/formats/json/testing.h"

namespace registry::json_schema {
namespace {

using testing::HasSubstr;

std::string refusal(const std::string& text, std::vector<ResolvedReference> references = {}) {
    return base::message(try_parse(text, std::move(references)).status());
}

TEST(JsonSchemaText, IsMinifiedAndSortedOnlyWhenNormalized) {
    const SchemaPtr schema = parsed("{ 'type': 'object',\n 'properties': {'b': {}, 'a': true} }");
    EXPECT_EQ(schema->canonical_text(), R"({"type":"object","properties":{"b":{},"a":true}})");
    EXPECT_EQ(schema->normalized_text(), R"({"properties":{"a":true,"b":{}},"type":"object"})");
}

TEST(JsonSchemaText, NumbersKeepAllTheirDigits) {
    const SchemaPtr schema = parsed(
        "{'enum':[1.50,0.0001,1e-5,1.5e-7,-12e3,10000000.0,-0.0,12.5e1,99999999999999999999999]}");
    EXPECT_EQ(schema->canonical_text(),
              R"({"enum":[1.50,0.0001,0.00001,1.5E-7,-1.2E+4,10000000.0,0.0,125,)"
              R"(99999999999999999999999]})");
}

TEST(JsonSchemaText, TheTitleNamesRecords) {
    EXPECT_EQ(parsed("{'title':'Order'}")->record_name({}).value_or(""), "Order");
    EXPECT_THAT(base::message(parsed("true")->record_name({}).status()), HasSubstr("title"));
}

TEST(JsonSchemaParsing, FaultsAreReportedWithTheirLocation) {
    const std::pair<std::string, std::string> cases[] = {
        {"{", "invalid JSON"},
        {"'string'", "an object or a boolean, not \"string\""},
        {"{'properties':{'id':{'type':'int'}}}", "#/properties/id: \"type\" must be null, boolean"},
        {"{'anyOf':[{},{'minLength':-1}]}", "#/anyOf/1: \"minLength\" must be an integer of 0"},
        {"{'properties':{'id':'string'}}", "must have a schema for \"id\""},
        {"{'properties':[]}", "must be an object, not []"},
        {"{'required':true}", "an array of property names"},
        {"{'required':[1]}", "an array of property names"},
        {"{'oneOf':[1]}", "an array of schemas"},
        {"{'not':1}", "must be a schema"},
        {"{'enum':'a'}", "must be an array"},
        {"{'multipleOf':0}", "a positive number"},
        {"{'maximum':'9'}", "must be a number"},
        {"{'pattern':'(a'}", "invalid regular expression"},
        {"{'$ref':'#/definitions/gone'}", "names \"#/definitions/gone\""},
        {"{'$ref':'#/title','title':'x'}", "no schema here"},
        {"{'$ref':'https://example.invalid/a.json'}", "nothing is fetched"},
        {"{'$ref':'file:///a.json'}", "nothing is fetched"},
        {"{'$ref':'#'}", "leads to itself"},
    };
    for (const auto& [text, expected] : cases) EXPECT_THAT(refusal(text), HasSubstr(expected));
    EXPECT_THAT(refusal("{}", {{"a.json", "["}}), HasSubstr("reference \"a.json\": invalid JSON"));
}

TEST(JsonSchemaParsing, UnusedDefinitionsAreNotChecked) {
    EXPECT_EQ(refusal("{'definitions':{'a':{'type':'int'},'b':{'$ref':'gone.json'}}}"), "");
}

TEST(JsonSchemaParsing, StoredSchemasAndReferencesAreReadDespiteFaults) {
    const std::string faulty = "{'type':'string','maxLength':'x'}";
    for (const SchemaPtr& schema :
         {parsed(faulty, {}, Strictness::Stored), parsed("{'$ref':'a'}", {{"a", faulty}})}) {
        EXPECT_EQ(violation(schema, "'text'"), "");
        EXPECT_NE(violation(schema, "1"), "");
    }
}

TEST(JsonSchemaParsing, ARecordIsNotValidByADocumentThatIsMissing) {
    const SchemaPtr schema =
        parsed("{'items':{'$ref':'https://example.invalid/a'}}", {}, Strictness::Stored);
    EXPECT_EQ(violation(schema, "[]"), "");
    EXPECT_THAT(violation(schema, "[1]"), HasSubstr("not registered"));
    EXPECT_EQ(refusal("{'$ref':'http://json-schema.org/draft-07/schema#'}"), "");
}

TEST(JsonSchemaWarnings, NameWhatIsNotChecked) {
    const std::pair<std::string, std::string> cases[] = {
        {"{'items':{'format':'date-time'},'not':{'format':'uri'}}", "#/items: \"format\" is not"},
        {"{'unevaluatedProperties':false}", "#: \"unevaluatedProperties\" is ignored"},
        {"{'$ref':'http://json-schema.org/draft-07/schema#'}", "not registered, so strict"},
        {in_2020("'$dynamicRef':'#n','x':{'$dynamicAnchor':'n'},'y':{'$dynamicAnchor':'n'}"),
         "several possible targets, so strict"},
        {in_2020("'$ref':'#/x','$dynamicRef':'#/x','x':{}"), "replaces the reference beside it"},
        {"{'pattern':'(?!a)'}", "reject each record that it applies to"},
        {"{'oneOf':[{'type':'null'},{'type':'integer'},{'type':'number'}]}",
         R"(may match both {"type":"integer"} and {"type":"number"})"},
        {"{'type':'object','oneOf':[{'properties':{'k':{'const':1}}},"
         "{'properties':{'k':{'const':2}}}]}",
         "may match both"},
    };
    for (const auto& [text, expected] : cases)
        EXPECT_THAT(parsed(text)->warnings(), testing::ElementsAre(HasSubstr(expected))) << text;
    EXPECT_EQ(violation(parsed("{'format':'date-time'}"), "'yesterday'"), "");
}

TEST(JsonSchemaWarnings, BranchesThatExcludeEachOtherHaveNone) {
    const std::string texts[] = {
        "{'oneOf':[{'type':'null'},{'enum':['a',1]},{'$ref':'#/x'}],'x':{'type':'array'}}",
        "{'oneOf':[" + repeated(50, "{{'const':{0}}}") + "]}",
        "{'type':'object','required':['k'],'oneOf':[{'properties':{'k':{'const':1}}},"
        "{'properties':{'k':{'const':2}}}]}",
        "{'oneOf':[{'type':'object','required':['a']},{'additionalProperties':false}]}",
    };
    for (const std::string& text : texts)
        EXPECT_THAT(parsed(text)->warnings(), testing::IsEmpty()) << text;
}

TEST(JsonSchemaParsing, LimitsApply) {
    const std::string texts[] = {
        "{'default':" + std::string(300, '[') + std::string(300, ']') + "}",
        "{'$id':'" + std::string(2000, 'a') + "'}",
        "{'anyOf':[" + repeated(10'001, "{{'$id':'{0}'}}") + "]}",
    };
    for (const std::string& text : texts)
        EXPECT_TRUE(absl::IsResourceExhausted(try_parse(text).status())) << text.substr(0, 30);
}

/// Every schema here must lead to the one of integers.
void expect_integer(const std::string& text, std::vector<ResolvedReference> references = {}) {
    const SchemaPtr schema = parsed(text, std::move(references));
    EXPECT_EQ(violation(schema, "1"), "") << text;
    EXPECT_EQ(violation(schema, "'a'"), "$: expected integer, found string") << text;
}

TEST(JsonSchemaReferences, PointersAndAnchors) {
    expect_integer("{'$ref':'#/definitions/a~1b~0%25','definitions':{'a/b~%':{'type':'integer'}}}");
    expect_integer("{'$ref':'#/x/1','x':[false,{'type':'integer'}]}");
    expect_integer("{'$ref':'#n','definitions':{'enum':{'$id':'#n','type':'integer'}}}");
    expect_integer(in_draft("draft-04", "'$ref':'#n','x':{'id':'#n','type':'integer'}"));
    expect_integer(in_2020("'$ref':'#n','$defs':{'a':{'$anchor':'n','type':'integer'}}"));
    expect_integer(in_2020("'$dynamicRef':'#n','x':{'$dynamicAnchor':'n','type':'integer'}"));
    EXPECT_NE(refusal("{'$ref':'#n','default':{'$id':'#n'}}"), "");
    EXPECT_NE(refusal("{'$ref':'#/x/2','x':[{},{}]}"), "");
}

TEST(JsonSchemaReferences, AnIdChangesTheBase) {
    expect_integer(
        "{'$id':'http://h/a/b/root.json','allOf':[{'$ref':'../c/./n.json'}],"
        "'x':{'$id':'/a/c/n.json','allOf':[{'$ref':'#/x'}],'x':{'type':'integer'}}}");
    expect_integer("{'$id':'http://h','$ref':'//h/n','x':{'$id':'n','type':'integer'}}");
}

TEST(JsonSchemaReferences, OtherDocumentsAreFoundByNameOrId) {
    const std::string integer = "{'type':'integer'}";
    expect_integer("{'$ref':'n.json'}", {{"n.json", integer}});
    expect_integer("{'$ref':'./n.json#/x'}", {{"n.json", "{'x':" + integer + "}"}});
    expect_integer("{'$id':'http://h/a/r','$ref':'n'}", {{"http://h/a/n", integer}});
    expect_integer("{'$id':'http://h/a/r','$ref':'http://h/a/n'}", {{"n", integer}});
    expect_integer("{'$ref':'urn:n'}", {{"other", "{'$id':'urn:n','type':'integer'}"}});
    expect_integer("{'$ref':'a/m'}", {{"n", integer}, {"a/m", "{'$ref':'n'}"}});
    expect_integer("{'$ref':'m','x':false}", {{"m", "{'$ref':'#/x','x':" + integer + "}"}});
}

}  // namespace
}  // namespace registry::json_schema
