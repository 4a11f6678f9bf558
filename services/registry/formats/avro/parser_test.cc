#include "services/registry/formats/avro/test_schemas.h"

namespace registry::avro::test {
namespace {

TEST(AvroParser, ErrorsNameThePlaceAndTheProblem) {
    const std::pair<std::string, std::string> cases[] = {
        {"{'type':", "invalid JSON: parse error at line 1, column 9"},
        {"'int' 'int'", "invalid JSON"},
        {"7", "7 is not a type"},
        {"{'type':{'type':'int'}}", "is not a type"},
        {with_field("'strng'"), "R.f: unknown type 'strng'"},
        {"['R'," + record("") + "]", "define it before its first use"},
        {with_field("{'type':'array'}"), "R.f: the array needs 'items'"},
        {with_field("{'type':'map','items':'int'}"), "R.f: the map needs 'values'"},
        {with_field("['null',['int']]"), "contain a union"},
        {with_field("['int',{'type':'int','logicalType':'date'}]"), "R.f: the union has int twice"},
        {with_field("'int'", ",'order':'up'"), "R.f: 'order' must be"},
        {with_field("'int'", ",'aliases':[1]"), "R.f: 'aliases' must be a list of strings"},
        {with_field(record("{'name':'f','type':'R'}")), "R is already defined"},
        {"{'type':'record','fields':[]}", "the record needs a 'name'"},
        {"{'type':'record','name':'R'}", "R: the record needs a list of 'fields'"},
        {record("", "long"), "long is a primitive type"},
        {record("'a'"), "R: the field 'a' needs a 'name'"},
        {record("{'name':'a'}"), "R.a: the field needs a 'type'"},
        {record("{'name':'a','type':'int'},{'name':'a','type':'int'}"), "two fields named a"},
        {"{'type':'enum','name':'E'}", "E: 'symbols' must be a list"},
        {"{'type':'enum','name':'E','symbols':['A','A']}", "the symbol A twice"},
        {"{'type':'enum','name':'E','symbols':['A'],'default':'B'}", "not one of the symbols"},
        {"{'type':'fixed','name':'F','size':-1}", "F: the fixed needs a 'size'"},
        {"{'type':'fixed','name':'F','size':2147483648}", "F: the fixed needs a 'size'"},
    };
    for (const auto& [text, message] : cases)
        EXPECT_THAT(try_parse(text, {}, Strictness::Stored).status(), is_invalid(message)) << text;
}

TEST(AvroParser, OnlyNewSchemasNeedValidNamesAndDefaults) {
    const std::pair<std::string, std::string> cases[] = {
        {record("", "my-record"), "the name 'my-record' is invalid"},
        {record("", "my-shop.R"), "the namespace part 'my-shop' is invalid"},
        {"{'type':'fixed','name':'F','size':1,'aliases':['a-b']}", "F: the alias 'a-b' is invalid"},
        {record("", "a..R"), "the namespace part '' is invalid"},
        {record("{'name':'1st','type':'int'}"), "R: the field name '1st' is invalid"},
        {"{'type':'enum','name':'E','symbols':['é']}", "the symbol 'é' is invalid"},
        {with_field("'string'", ",'default':null"),
         "R.f: the default null does not fit the type string; make the type a union with 'null'"},
        {with_field("'int'", ",'default':2147483648"), "does not fit the type int"},
        {with_field("'long'", ",'default':1.5"), "does not fit the type long"},
        {with_field("['null','int']", ",'default':'null'"), "does not fit the type [null, int]"},
        {with_field("{'type':'map','values':'int'}", ",'default':{'a':true}"), "does not fit"},
        {with_field(record("{'name':'a','type':'int'}", "S"), ",'default':{}"), "record S"},
    };
    for (const auto& [text, message] : cases) {
        EXPECT_THAT(try_parse(text).status(), is_invalid(message));
        EXPECT_EQ(try_parse(text, {}, Strictness::Stored).status(), base::ok()) << text;
        EXPECT_EQ(try_parse("'int'", {text}).status(), base::ok()) << text;
    }
}

TEST(AvroParser, DefaultsMayFitAnyBranchAndOmitFieldsWithDefaults) {
    EXPECT_EQ(try_parse(with_field("['int','null']", ",'default':null")).status(), base::ok());
    const std::string inner = record("{'name':'a','type':'int','default':1}", "S");
    EXPECT_EQ(try_parse(with_field(inner, ",'default':{}")).status(), base::ok());
}

TEST(AvroParser, BoundsDefaultsThatExpand) {
    EXPECT_THAT(try_parse(with_field("'R'", ",'default':{}")).status(),
                exceeds("R.f: the default"));
    std::string types = doubling_records(40, "");
    for (size_t at = 0; (at = types.find("'type':'T", at)) != std::string::npos; at += 20)
        types.insert(at, "'default':{},");
    EXPECT_THAT(try_parse("[" + types + "]").status(), exceeds("the default is too large"));
}

TEST(AvroParser, BoundsNames) {
    EXPECT_EQ(try_parse(record("", std::string(1024, 'a'))).status(), base::ok());
    EXPECT_THAT(try_parse(record("", std::string(1025, 'a'))).status(), exceeds("has 1025 bytes"));
    EXPECT_THAT(try_parse(record("", std::string(1025, 'a') + ".R")).status(),
                exceeds("namespace"));
}

TEST(AvroParser, BoundsTheDepthThatReferencesAdd) {
    std::vector<std::string> references = {record("", "T0")};
    for (int i = 1; i <= 200; ++i)
        references.push_back(record("{'name':'f','type':'T" + std::to_string(i - 1) + "'}",
                                    "T" + std::to_string(i)));
    EXPECT_EQ(try_parse("'T200'", references).status(), base::ok());
    EXPECT_THAT(try_parse(with_field("'T200'"), references).status(), exceeds("200 levels"));
}

TEST(AvroParser, NamesTheReferenceThatIsInvalid) {
    EXPECT_THAT(try_parse("'int'", {"'X'"}).status(),
                is_invalid("in the reference shared: unknown type 'X'"));
}

TEST(AvroParser, AcceptsOnlyAnEqualRedefinition) {
    const std::string first = with_field("['null','R']", ",'default':null,'a':1,'b':2");
    const std::string equal = with_field("['null','R']", ",'b':2,'a':1,'default':null,'doc':'d'");
    EXPECT_EQ(schema(equal, {first})->canonical_text(), json("'R'"));
    for (const std::string& other : {with_field("['null','int']", ",'default':null,'a':1,'b':2"),
                                     with_field("['null','R']", ",'a':1,'b':2"),
                                     with_field("['null','R']", ",'default':null,'a':1,'b':3")})
        EXPECT_THAT(try_parse(other, {first}).status(), is_invalid("R is already defined"));
}

}  // namespace
}  // namespace registry::avro::test
